using System.Net;

namespace NodeGroups.Transport;

/// <summary>Recognizes addresses that mean all interfaces: a node can listen there, but others cannot use
/// them.</summary>
internal static class Wildcard
{
    /// <summary>Returns whether a host is <c>0.0.0.0</c> or <c>::</c> in any notation.</summary>
    public static bool Is(string host) => HostResolver.Read(host) is { } ip
        && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any));
}
