using System.Net;
using System.Net.Sockets;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Validates addresses that another node asks this node to connect to.</summary>
/// <remarks>An address such as <c>127.0.0.1</c> means a different machine on each node. A peer must not make this node
/// connect to local or link-local services, which may trust it (server-side request forgery).</remarks>
internal static class ForeignAddresses
{
    private const string Loopback = "a local";

    /// <exception cref="CallRefusedException">An address is local, link-local or multicast, belongs to no member, and
    /// differs in scope from this node's address.</exception>
    public static IReadOnlyList<NodeAddress> Check(INode node, IReadOnlyList<NodeAddress> addresses)
    {
        string? own = ScopeOf(node.Address.Host);
        foreach (NodeAddress address in addresses ?? [])
        {
            if (ScopeOf(address.Host) is { } scope && scope != own
                && !node.All.View.Members.Any(member => member.Address == address))
            {
                throw new CallRefusedException(
                    CallResult.BadArgument,
                    $"{address} is {scope} address that does not belong to any member of the cluster.");
            }
        }

        return addresses!;
    }

    /// <summary>Describes the scope of a host whose meaning depends on the connecting machine; otherwise returns
    /// null.</summary>
    public static string? ScopeOf(string host)
    {
        // A zone (::1%1) or a final dot (localhost.) does not change the destination.
        host = host.Split('%')[0].TrimEnd('.');
        if (HostResolver.ParseAddress(host) is not { } ip)
        {
            return host == "localhost" || host.EndsWith(".localhost", StringComparison.Ordinal) ? Loopback : null;
        }

        byte[] bytes = ip.GetAddressBytes();
        bool isIPv4 = ip.AddressFamily == AddressFamily.InterNetwork;
        return Wildcard.Is(host) || IPAddress.IsLoopback(ip) ? Loopback
            : ip.IsIPv6LinkLocal || (isIPv4 && bytes is [169, 254, ..]) ? "a link-local"
            : ip.IsIPv6Multicast || (isIPv4 && bytes[0] >= 224) ? "a multicast or broadcast"
            : null;
    }
}
