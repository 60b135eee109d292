using System.Runtime.InteropServices;

namespace NodeGroups.Processes;

/// <summary>The facts about an open file that .NET does not offer. To .NET, a device such as <c>/dev/null</c> looks
/// like an empty file.</summary>
/// <param name="IsRegularFile">False for a pipe, a socket, a terminal or another device.</param>
/// <param name="Group">The ID of the file's group.</param>
internal readonly record struct FileStatus(bool IsRegularFile, uint Group)
{
    /// <summary>The size of Linux's <c>struct statx</c>. The <c>struct stat</c> of macOS is smaller.</summary>
    private const int StatusBytes = 256;

    // S_IFMT and S_IFREG, the same on every Unix.
    private const int TypeMask = 0xF000;
    private const int RegularFile = 0x8000;

    // AT_EMPTY_PATH, and STATX_TYPE | STATX_GID.
    private const int EmptyPath = 0x1000;
    private const uint TypeAndGroup = 0x11;

    /// <summary>Returns the status of a descriptor; null on failure, and on systems other than Linux and macOS.
    /// </summary>
    /// <exception cref="EntryPointNotFoundException">The C library has no <c>statx</c>.</exception>
    public static FileStatus? Find(int descriptor)
    {
        byte[] status = new byte[StatusBytes];

        // Unlike stat, statx has the same layout on all processors.
        if (OperatingSystem.IsLinux() && GetOnLinux(descriptor, path: [0], EmptyPath, TypeAndGroup, status) == 0)
        {
            return Parse(status, modeOffset: 28, groupOffset: 24);
        }

        if (OperatingSystem.IsMacOS() && GetOnMac(descriptor, status) == 0)
        {
            return Parse(status, modeOffset: 4, groupOffset: 20);
        }

        return null;
    }

    private static FileStatus Parse(byte[] status, int modeOffset, int groupOffset)
    {
        int type = BitConverter.ToUInt16(status, modeOffset) & TypeMask;
        return new FileStatus(type == RegularFile, BitConverter.ToUInt32(status, groupOffset));
    }

    /// <summary>On Intel processors, the plain name <c>fstat</c> stands for an older layout.</summary>
    private static int GetOnMac(int descriptor, byte[] status) =>
        RuntimeInformation.ProcessArchitecture == Architecture.X64
            ? GetOnIntelMac(descriptor, status)
            : GetOnArmMac(descriptor, status);

    [DllImport("libc", EntryPoint = "statx")]
    private static extern int GetOnLinux(int descriptor, byte[] path, int flags, uint fields, [Out] byte[] status);

    [DllImport("libc", EntryPoint = "fstat$INODE64")]
    private static extern int GetOnIntelMac(int descriptor, [Out] byte[] status);

    [DllImport("libc", EntryPoint = "fstat")]
    private static extern int GetOnArmMac(int descriptor, [Out] byte[] status);
}
