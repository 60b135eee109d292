using System.Net;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>Chooses the address to advertise for a node that listens on all interfaces. It fails unless the machine has
/// exactly one suitable address.</summary>
internal static class AdvertisedAddress
{
    /// <summary>Returns the address to advertise if the options specify none; null to advertise the listening
    /// address.</summary>
    /// <param name="listen">Where the node listens.</param>
    /// <param name="findAddresses">Finds the machine's addresses.</param>
    /// <exception cref="NodeOptionsException">The machine has no address that others can reach, or has
    /// several.</exception>
    public static NodeAddress? Choose(NodeAddress listen, Func<IReadOnlyList<IPAddress>> findAddresses)
    {
        if (!Wildcard.Is(listen.Host))
        {
            return null;
        }

        IPAddress[] found = MachineAddresses.OfKind(listen.Host, findAddresses());
        if (found is [var only])
        {
            return new NodeAddress(only.ToString(), listen.Port);
        }

        string has = found.Length == 0 ? "no address that other nodes can reach"
            : $"several addresses: {string.Join(", ", found.Select(static ip => ip.ToString()))}";
        throw new NodeOptionsException(
        [
            $"Listen uses the wildcard address {listen.Host}, and this machine has {has}. "
            + "Set Advertise to the address at which other nodes can reach this node.",
        ]);
    }
}
