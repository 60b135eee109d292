using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Lists the IP addresses at which other machines may reach this machine.</summary>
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

    /// <summary>Returns the addresses that a node may advertise if it listens at a wildcard address.</summary>
    /// <param name="wildcard"><c>0.0.0.0</c> selects IPv4. <c>::</c> selects IPv6, or IPv4 if the machine has no IPv6
    /// address.</param>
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
