using System.Net;

namespace NodeGroups.Transport;

/// <summary>Recognizes wildcard addresses, which mean all interfaces. A node can listen at such an address, but other
/// nodes cannot dial it.</summary>
internal static class Wildcard
{
    /// <summary>Returns whether a host is <c>0.0.0.0</c> or <c>::</c> in any notation.</summary>
    public static bool Is(string host) => HostResolver.ParseAddress(host) is { } ip
        && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));
}
