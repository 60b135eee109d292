using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Finds the links on which a link-local IPv6 address may lie.</summary>
/// <remarks>A zone (<c>eth0</c> in <c>fe80::1%eth0</c>) is the name of a link on one machine. Another machine may have
/// another name for it, so a zone in the address of another node means nothing here.</remarks>
internal static class LinkZones
{
    /// <summary>Adds the zones that each link-local address may have here, the most probable first.</summary>
    /// <param name="addresses">The addresses.</param>
    /// <param name="own">The zone in which this node listens, as probably others do; 0 for none.</param>
    public static IPAddress[] Spread(IPAddress[] addresses, long own) =>
        Array.Exists(addresses, IsLinkLocal) ? Spread(addresses, own, Read()) : addresses;

    /// <summary>Adds the zones that each link-local address may have.</summary>
    /// <param name="addresses">The addresses.</param>
    /// <param name="own">The most probable zone; 0 for none.</param>
    /// <param name="zones">All zones of this machine.</param>
    public static IPAddress[] Spread(IPAddress[] addresses, long own, IReadOnlyCollection<long> zones)
    {
        IPAddress[] spread = [.. addresses.SelectMany(SpreadOne)];
        return spread.Length > 0 ? spread : addresses;

        IEnumerable<IPAddress> SpreadOne(IPAddress address) => !IsLinkLocal(address) ? [address]
            : new[] { own, address.ScopeId }.Where(zone => zone != 0).Concat(zones).Distinct()
                .Select(zone => new IPAddress(address.GetAddressBytes(), zone));
    }

    /// <summary>Returns the zone of an address; 0 if it has none.</summary>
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
            // The probable zones remain.
        }

        return zones;
    }
}
