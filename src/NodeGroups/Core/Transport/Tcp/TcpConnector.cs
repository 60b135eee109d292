using System.Net;
using System.Net.Sockets;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Opens outgoing TCP connections and performs their handshakes.</summary>
internal sealed class TcpConnector(TcpTransport transport)
{
    private ulong _lastDial = (ulong)Random.Shared.NextInt64(long.MaxValue);

    /// <summary>Connects, and gives the connection to its peer.</summary>
    /// <param name="addresses">The addresses at which the node may be.</param>
    /// <param name="port">Its port.</param>
    /// <param name="seen">The number of the other side's last dial that this node has accepted.</param>
    /// <param name="isQuestion">Whether the dial only identifies the listening node.</param>
    /// <returns>The peer that owns the connection, or null if the dial only identified the node; and the node that
    /// responded.</returns>
    /// <remarks>A name can lead to this node and to others. If the dial reaches this node, the remaining addresses are
    /// tried.</remarks>
    public async Task<(TcpPeer? Owner, Peer Node)> ConnectAsync(
        IPAddress[] addresses, int port, ulong seen, bool isQuestion)
    {
        try
        {
            return await ConnectAsync(transport.Upgrade, addresses, port, seen, isQuestion).ConfigureAwait(false);
        }
        catch (HandshakeException exception) when (exception.IsPlainPeer && transport.Upgrade.AllowsPlain)
        {
            return await ConnectAsync(PlainStreams.Instance, addresses, port, seen, isQuestion).ConfigureAwait(false);
        }
    }

    private async Task<(TcpPeer? Owner, Peer Node)> ConnectAsync(
        IStreamUpgrade upgrade, IPAddress[] addresses, int port, ulong seen, bool isQuestion)
    {
        if (transport.Connections.Count >= transport.Limits.Connections)
        {
            throw HandshakeException.Full(nameof(transport.Limits.Connections));
        }

        HandshakeException? self = null;
        while (true)
        {
            try
            {
                Socket socket = await OpenAsync(addresses, port).ConfigureAwait(false);
                return await IntroduceAsync(upgrade, socket, seen, isQuestion).ConfigureAwait(false);
            }
            catch (HandshakeException e) when (e.Own is not null && Array.IndexOf(addresses, e.Own) >= 0
                && addresses.Length > 1)
            {
                self = e;
                addresses = [.. addresses.Where(address => !address.Equals(e.Own))];
            }
            catch (Exception e) when (self is not null && e is not HandshakeException)
            {
                throw self;
            }
        }
    }

    private async Task<(TcpPeer? Owner, Peer Node)> IntroduceAsync(
        IStreamUpgrade upgrade, Socket socket, ulong seen, bool isQuestion)
    {
        Stream? stream = null;
        try
        {
            using CancellationTokenSource timeout = new(transport.Limits.HandshakeTimeout, transport.TimeProvider);
            using CancellationTokenSource either =
                CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, transport.Ended);
            IPAddress remote = ((IPEndPoint)socket.RemoteEndPoint!).Address;
            UpgradedStream upgraded = await upgrade.UpgradeAsync(socket, true, either.Token).ConfigureAwait(false);
            stream = upgraded.Stream;
            DialNumbers numbers = new(Interlocked.Increment(ref _lastDial), seen);
            Introduction other = await transport.Handshake
                .DialAsync(upgraded, remote, numbers, isQuestion, either.Token).ConfigureAwait(false);
            if (other.IsQuestion)
            {
                await stream.DisposeAsync().ConfigureAwait(false);
                return (null, other.Peer);
            }

            transport.Counters.Dialled();
            TcpConnection connection = new(transport, socket, stream, other, dialled: true);
            return transport.Connections.Adopt(connection) is { } owner
                ? (owner, other.Peer)
                : throw new OperationCanceledException("The transport is closing.");
        }
        catch
        {
            if (stream is not null)
            {
                await stream.DisposeAsync().ConfigureAwait(false);
            }

            socket.Dispose();
            throw;
        }
    }

    private async Task<Socket> OpenAsync(IPAddress[] addresses, int port)
    {
        using CancellationTokenSource timeout = new(transport.Limits.DialTimeout, transport.TimeProvider);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, transport.Ended);
        return await AddressRace.RunAsync(
            LinkZones.Spread(addresses, transport.Zone),
            (address, cancelled) => TcpSockets.ConnectAsync(new IPEndPoint(address, port), cancelled),
            transport.TimeProvider,
            either.Token).ConfigureAwait(false);
    }
}
