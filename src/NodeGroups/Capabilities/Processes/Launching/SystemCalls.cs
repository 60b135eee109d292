using System.Runtime.InteropServices;

namespace NodeGroups.Processes;

/// <summary>Unix system calls that .NET does not offer, or offers too slowly for a child's startup.</summary>
internal static class SystemCalls
{
    /// <summary>SIGKILL, the same on every Unix.</summary>
    public const int KillSignal = 9;

    /// <summary>Unblocks signals, on Linux.</summary>
    public const int Unblock = 1;

    private const string Library = "libc";

    /// <summary>Puts a process into a process group. 0 means this process, or a group with the process's id.</summary>
    /// <returns>Negative on failure.</returns>
    [DllImport(Library, EntryPoint = "setpgid")]
    public static extern int SetGroup(int process, int group);

    /// <summary>Gets the group of a process; 0 stands for this one.</summary>
    /// <returns>Negative if there is no such process.</returns>
    [DllImport(Library, EntryPoint = "getpgid")]
    public static extern int GetGroup(int process);

    /// <summary>Sends a signal to a process, to a group (negative target), or to this process's group (0).</summary>
    /// <returns>Negative if no process received the signal.</returns>
    [DllImport(Library, EntryPoint = "kill")]
    public static extern int Send(int target, int signal);

    /// <summary>Sets what a signal does.</summary>
    /// <param name="signal">The signal.</param>
    /// <param name="action">The sigaction structure, which starts with the handler; null for no change.</param>
    /// <param name="before">Receives the previous action; may be null.</param>
    /// <returns>Zero on success.</returns>
    [DllImport(Library, EntryPoint = "sigaction")]
    public static extern int SetAction(int signal, byte[]? action, byte[]? before);

    /// <summary>Changes which signals this thread does not receive.</summary>
    /// <param name="how">Such as <see cref="Unblock"/>.</param>
    /// <param name="signals">A bit mask of the signals to change; null for none.</param>
    /// <param name="before">Receives the previous mask; may be null.</param>
    /// <returns>Zero on success.</returns>
    [DllImport(Library, EntryPoint = "pthread_sigmask")]
    public static extern int SetMask(int how, byte[]? signals, byte[]? before);

    /// <summary>Makes the target descriptor refer to the source's file.</summary>
    /// <returns>Negative on failure.</returns>
    [DllImport(Library, EntryPoint = "dup2")]
    public static extern int Replace(int source, int target);

    /// <summary>Duplicates a descriptor. Programs that this process starts do not inherit the duplicate.</summary>
    /// <returns>Negative on failure.</returns>
    public static int DuplicatePrivately(int descriptor)
    {
        // FIOCLEX needs no third argument, which .NET cannot pass to fcntl on Apple's processors.
        int duplicate = Duplicate(descriptor);
        _ = Control(duplicate, OperatingSystem.IsLinux() ? 0x5451u : 0x2000_6601u);
        return duplicate;
    }

    /// <returns>Negative on failure.</returns>
    [DllImport(Library, EntryPoint = "close")]
    public static extern int Close(int descriptor);

    /// <summary>Opens a file to read it.</summary>
    /// <param name="path">The first byte of its name, which ends with a zero.</param>
    /// <returns>The descriptor; negative on failure.</returns>
    public static int OpenToRead(ref readonly byte path) => Open(in path, 0);

    /// <summary>Exits this process at once, without running exit handlers.</summary>
    [DllImport(Library, EntryPoint = "_exit")]
    public static extern void Exit(int exitCode);

    [DllImport(Library, EntryPoint = "dup")]
    private static extern int Duplicate(int descriptor);

    [DllImport(Library, EntryPoint = "ioctl")]
    private static extern int Control(int descriptor, nuint request);

    [DllImport(Library, EntryPoint = "open")]
    private static extern int Open(ref readonly byte path, int flags);
}
