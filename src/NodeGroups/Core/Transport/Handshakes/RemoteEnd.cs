using System.Net;
using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>The remote end of an accepted TCP connection.</summary>
/// <param name="EndPoint">Its address and port.</param>
/// <param name="Host">The address that identifies its host for per-host limits.</param>
internal sealed record RemoteEnd(IPEndPoint EndPoint, IPAddress Host)
{
    /// <exception cref="SocketException">The connection has ended.</exception>
    public static RemoteEnd Of(Socket socket)
    {
        IPEndPoint remote = (IPEndPoint)socket.RemoteEndPoint!;
        return new RemoteEnd(remote, FindHost(remote.Address, ((IPEndPoint)socket.LocalEndPoint!).Address));
    }

    /// <summary>Returns the address that identifies the remote host for per-host limits.</summary>
    /// <param name="remote">The address of the other end.</param>
    /// <param name="own">The address of this end. A connection within a machine has it at both ends.</param>
    /// <returns>Loopback for this machine. For a global IPv6 address, its /64 prefix, because one host can own the
    /// whole prefix.</returns>
    public static IPAddress FindHost(IPAddress remote, IPAddress own)
    {
        if (remote.Equals(own))
        {
            return IPAddress.Loopback;
        }

        if (remote.IsIPv4MappedToIPv6)
        {
            return remote.MapToIPv4();
        }

        if (remote.AddressFamily != AddressFamily.InterNetworkV6 || remote.IsIPv6LinkLocal
            || IPAddress.IsLoopback(remote))
        {
            return remote;
        }

        byte[] bytes = remote.GetAddressBytes();
        bytes.AsSpan(8).Clear();
        return new IPAddress(bytes);
    }

    public override string ToString() => EndPoint.ToString();
}
