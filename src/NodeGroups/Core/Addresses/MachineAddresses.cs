using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>The IP addresses at which other machines may reach this one.</summary>
internal static class MachineAddresses
{
    /// <summary>Gets the addresses of all interfaces that are up, except loopback and link-local ones.</summary>
    public static IReadOnlyList<IPAddress> Find()
    {
        try
        {
            return
            [
                .. NetworkInterface.GetAllNetworkInterfaces()
                    .Where(static one => one.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown)
                    .SelectMany(static one => one.GetIPProperties().UnicastAddresses)
                    .Select(static one => one.Address)
                    .Where(static ip => !IPAddress.IsLoopback(ip) && !IsLinkLocal(ip)),
            ];
        }
        catch (NetworkInformationException)
        {
            return [];
        }
    }

    /// <summary>Returns the addresses at which a node is reached that listens at all.</summary>
    /// <param name="wildcard"><c>0.0.0.0</c>; or <c>::</c>, which includes IPv4, for machines without other
    /// addresses.</param>
    /// <param name="addresses">The machine's addresses.</param>
    public static IPAddress[] OfKind(string wildcard, IReadOnlyList<IPAddress> addresses)
    {
        IPAddress[] version6 = [.. addresses.Where(static ip => ip.AddressFamily == AddressFamily.InterNetworkV6)];
        return wildcard.Contains(':', StringComparison.Ordinal) && version6.Length > 0
            ? version6
            : [.. addresses.Where(static ip => ip.AddressFamily == AddressFamily.InterNetwork)];
    }

    private static bool IsLinkLocal(IPAddress ip) =>
        ip.IsIPv6LinkLocal || ip.GetAddressBytes() is [169, 254, _, _];
}
