using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace NodeGroups.Transport;

/// <summary>File descriptors that connections do not use: .NET ends the process if there is none left for a new
/// thread.</summary>
internal static class DescriptorReserve
{
    private const int Most = 64;

    /// <summary>No reserve starts below this number, as .NET itself needs nearly as many. A starting child uses fewer,
    /// and so need not read its limit, which takes time.</summary>
    private const int Least = 96;

    private static readonly nint s_first = FirstOf(ReadLimit());

    /// <summary>Returns whether a new socket has a descriptor of the reserve. On Unix it gets the lowest free number,
    /// so all below are in use.</summary>
    public static bool Has(Socket newest) => newest.Handle >= Least && newest.Handle >= s_first;

    /// <summary>Returns the first descriptor of the reserve, which is an eighth of all, at most 64. A node itself needs
    /// about a hundred, and needs room for connections even if there are few more.</summary>
    /// <param name="limit">The number of descriptors that the process may have; below 1 if unknown.</param>
    public static nint FirstOf(int limit) => limit < 1 ? nint.MaxValue : limit - Math.Min(limit / 8, Most);

    private static int ReadLimit() =>
        OperatingSystem.IsLinux() || OperatingSystem.IsMacOS() || OperatingSystem.IsFreeBSD()
            ? GetLimit()
            : 0;

    /// <summary>Returns the number of descriptors that this process may have.</summary>
    /// <returns>Below zero if there is no limit.</returns>
    [DllImport("libc", EntryPoint = "getdtablesize")]
    private static extern int GetLimit();
}
