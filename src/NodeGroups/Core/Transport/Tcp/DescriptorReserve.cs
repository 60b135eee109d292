using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace NodeGroups.Transport;

/// <summary>Keeps connections from using the process's last file descriptors, because .NET ends the process if it has
/// none for a new thread.</summary>
internal static class DescriptorReserve
{
    private const int MaximumSize = 64;

    /// <summary>The reserve never starts below this descriptor, because .NET itself needs nearly as many. A starting
    /// child uses fewer, and so avoids the slow call that reads the limit.</summary>
    private const int LowestStart = 96;

    private static readonly nint s_first = FirstOf(ReadLimit());

    /// <summary>Returns whether a new socket's descriptor lies in the reserve. Unix assigns the lowest free number, so
    /// all lower descriptors are in use.</summary>
    public static bool Has(Socket newest) => newest.Handle >= LowestStart && newest.Handle >= s_first;

    /// <summary>Returns the first descriptor of the reserve. The reserve is an eighth of the limit, at most 64, so that
    /// a low limit leaves some descriptors for connections. The node itself needs about a hundred.</summary>
    /// <param name="limit">The number of descriptors that the process may have; below 1 if unknown.</param>
    public static nint FirstOf(int limit) => limit < 1 ? nint.MaxValue : limit - Math.Min(limit / 8, MaximumSize);

    private static int ReadLimit() =>
        OperatingSystem.IsLinux() || OperatingSystem.IsMacOS() || OperatingSystem.IsFreeBSD()
            ? GetLimit()
            : 0;

    /// <summary>Returns the number of descriptors that this process may have.</summary>
    /// <returns>Below zero if there is no limit.</returns>
    [DllImport("libc", EntryPoint = "getdtablesize")]
    private static extern int GetLimit();
}
