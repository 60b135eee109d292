using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace NodeGroups.Processes;

/// <summary>
/// Protects a new key that a shell redirects into a file. The shell creates that file by its umask, which usually lets
/// all users read it.
/// </summary>
internal static class KeyOutput
{
    private const int OutputDescriptor = 1;

    private const UnixFileMode OwnerAccess = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The mode that a shell requests for a new file, before the umask applies.</summary>
    private const UnixFileMode RequestedByShell = UnixFileMode.UserRead | UnixFileMode.UserWrite
        | UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <summary>Restricts the file behind standard output to its owner. Call this method before writing the key.
    /// </summary>
    /// <param name="output">The writer that will get the key. Any writer but the console's has no effect.</param>
    /// <remarks>A file with content keeps its mode, because running nodes of another user may read it, or because it
    /// is a log.</remarks>
    public static void Protect(TextWriter output)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        try
        {
            if (FileStatus.Find(OutputDescriptor) is not { IsRegularFile: true } status || output != Console.Out)
            {
                return;
            }

            using SafeFileHandle file = new(OutputDescriptor, ownsHandle: false);
            UnixFileMode mode = File.GetUnixFileMode(file);
            bool isExposed = mode.HasFlag(UnixFileMode.OtherRead) || HasDefaultAccess(mode, status.Group);
            if (isExposed && RandomAccess.GetLength(file) == 0)
            {
                File.SetUnixFileMode(file, mode & OwnerAccess);
            }
        }
        catch (Exception exception) when (exception
            is IOException or UnauthorizedAccessException or NotSupportedException or EntryPointNotFoundException)
        {
            // The file belongs to another user, its file system has no modes, or the C library is too old. A node
            // warns if all users can read its key.
        }
    }

    /// <summary>Returns whether a file has the mode and the group of any new file. Otherwise, the user has chosen
    /// them, for example for a service's group.</summary>
    private static bool HasDefaultAccess(UnixFileMode mode, uint group) =>
        group == GetEffectiveGroup() && mode == (RequestedByShell & ~ReadUmask());

    private static UnixFileMode ReadUmask()
    {
        // Only setting the umask returns it. A file that another thread creates meanwhile is private.
        int umask = SetUmask((int)(RequestedByShell & ~OwnerAccess));
        _ = SetUmask(umask);
        return (UnixFileMode)umask;
    }

    [DllImport("libc", EntryPoint = "umask")]
    private static extern int SetUmask(int umask);

    [DllImport("libc", EntryPoint = "getegid")]
    private static extern uint GetEffectiveGroup();
}
