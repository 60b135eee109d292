using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Expands a link-local IPv6 address into one candidate for each local network interface, so that a dial can
/// try them all.</summary>
/// <remarks>The scope id (<c>eth0</c> in <c>fe80::1%eth0</c>) names an interface of one machine. So the scope id in
/// another node's address may be wrong on this machine.</remarks>
internal static class LinkLocalScopes
{
    /// <summary>Expands each link-local address with this machine's scope ids, the most probable first.</summary>
    /// <param name="addresses">The addresses.</param>
    /// <param name="own">The scope id at which this node listens, which other nodes probably share; 0 for none.</param>
    public static IPAddress[] Expand(IPAddress[] addresses, long own) =>
        Array.Exists(addresses, IsLinkLocal) ? Expand(addresses, own, Read()) : addresses;

    /// <summary>Expands each link-local address with the scope id <paramref name="own"/>, unless it is 0, then with the
    /// address's scope id, and then with <paramref name="zones"/>.</summary>
    public static IPAddress[] Expand(IPAddress[] addresses, long own, IReadOnlyCollection<long> zones)
    {
        IPAddress[] spread = [.. addresses.SelectMany(SpreadOne)];
        return spread.Length > 0 ? spread : addresses;

        IEnumerable<IPAddress> SpreadOne(IPAddress address) => !IsLinkLocal(address) ? [address]
            : new[] { own, address.ScopeId }.Where(zone => zone != 0).Concat(zones).Distinct()
                .Select(zone => new IPAddress(address.GetAddressBytes(), zone));
    }

    /// <summary>Returns the scope id of a link-local address; otherwise 0.</summary>
    public static long Of(IPAddress address) => IsLinkLocal(address) ? address.ScopeId : 0;

    private static bool IsLinkLocal(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 && address.IsIPv6LinkLocal;

    private static List<long> Read()
    {
        List<long> zones = [];
        try
        {
            foreach (NetworkInterface one in NetworkInterface.GetAllNetworkInterfaces())
            {
                UnicastIPAddressInformation? local = one.GetIPProperties().UnicastAddresses
                    .FirstOrDefault(address => IsLinkLocal(address.Address));
                if (local is not null)
                {
                    zones.Add(local.Address.ScopeId);
                }
            }
        }
        catch (NetworkInformationException)
        {
            // The caller still tries the most probable scope ids.
        }

        return zones;
    }
}
