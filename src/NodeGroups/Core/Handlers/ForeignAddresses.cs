using System.Net;
using System.Net.Sockets;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Checks addresses that another node sends and that this one will connect to.</summary>
/// <remarks>An address such as <c>127.0.0.1</c> means another machine on each node. No peer may make this node connect
/// to services of its own machine or link, which may trust it.</remarks>
internal static class ForeignAddresses
{
    private const string Loopback = "a local";

    /// <exception cref="CallRefusedException">An address is one of this machine or its link, no member has it, and this
    /// node's own is of another kind.</exception>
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

    /// <summary>Returns what a host stands for if that depends on the connecting machine, else null.</summary>
    public static string? ScopeOf(string host)
    {
        // A dial reaches the same place with a zone (::1%1) or a final dot (localhost.).
        host = host.Split('%')[0].TrimEnd('.');
        if (HostResolver.Read(host) is not { } ip)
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
