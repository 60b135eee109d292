using System.Runtime.InteropServices;

namespace NodeGroups.Processes;

/// <summary>Calls of Unix that .NET does not offer, or not as cheaply as a starting child needs them.</summary>
internal static class SystemCalls
{
    /// <summary>SIGKILL, the same on every Unix.</summary>
    public const int KillSignal = 9;

    /// <summary>Unblocks signals, on Linux.</summary>
    public const int Unblock = 1;

    private const string Library = "libc";

    /// <summary>Puts a process into a group; 0 stands for this process, and for its own number.</summary>
    /// <returns>Below zero when it could not.</returns>
    [DllImport(Library, EntryPoint = "setpgid")]
    public static extern int SetGroup(int process, int group);

    /// <summary>Gets the group of a process; 0 stands for this one.</summary>
    /// <returns>Below zero when there is no such process.</returns>
    [DllImport(Library, EntryPoint = "getpgid")]
    public static extern int GetGroup(int process);

    /// <summary>Sends a signal to a process; to a group when the number is negative, to this one's when it is
    /// 0.</summary>
    /// <returns>Below zero if no process received it.</returns>
    [DllImport(Library, EntryPoint = "kill")]
    public static extern int Send(int target, int signal);

    /// <summary>Sets what a signal does.</summary>
    /// <param name="signal">The signal.</param>
    /// <param name="action">The system's structure, which begins with the handler; null for no change.</param>
    /// <param name="before">Gets what it did before; null for nothing.</param>
    /// <returns>Zero when it could.</returns>
    [DllImport(Library, EntryPoint = "sigaction")]
    public static extern int SetAction(int signal, byte[]? action, byte[]? before);

    /// <summary>Changes which signals this thread does not receive.</summary>
    /// <param name="how">Such as <see cref="Unblock"/>.</param>
    /// <param name="signals">Those to change, a bit for each; null for none.</param>
    /// <param name="before">Gets those that were blocked before; null for nothing.</param>
    /// <returns>Zero when it could.</returns>
    [DllImport(Library, EntryPoint = "pthread_sigmask")]
    public static extern int SetMask(int how, byte[]? signals, byte[]? before);

    /// <summary>Lets a descriptor stand for what another one stands for.</summary>
    /// <returns>Below zero when it could not.</returns>
    [DllImport(Library, EntryPoint = "dup2")]
    public static extern int Replace(int source, int target);

    /// <summary>Duplicates a descriptor. Programs that this process starts do not inherit the duplicate.</summary>
    /// <returns>Below zero when it could not.</returns>
    public static int DuplicatePrivately(int descriptor)
    {
        // FIOCLEX needs no third argument, which .NET cannot pass to fcntl on Apple's processors.
        int duplicate = Duplicate(descriptor);
        _ = Control(duplicate, OperatingSystem.IsLinux() ? 0x5451u : 0x2000_6601u);
        return duplicate;
    }

    /// <summary>Closes a descriptor.</summary>
    /// <returns>Below zero when it could not.</returns>
    [DllImport(Library, EntryPoint = "close")]
    public static extern int Close(int descriptor);

    /// <summary>Opens a file to read it.</summary>
    /// <param name="path">The first byte of its name, which ends with a zero.</param>
    /// <returns>Its descriptor; below zero when it could not.</returns>
    public static int OpenToRead(ref readonly byte path) => Open(in path, 0);

    /// <summary>Ends this process at once, without anything that usually runs before.</summary>
    [DllImport(Library, EntryPoint = "_exit")]
    public static extern void Exit(int exitCode);

    [DllImport(Library, EntryPoint = "dup")]
    private static extern int Duplicate(int descriptor);

    [DllImport(Library, EntryPoint = "ioctl")]
    private static extern int Control(int descriptor, nuint request);

    [DllImport(Library, EntryPoint = "open")]
    private static extern int Open(ref readonly byte path, int flags);
}
