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
    /// <param name="isIdentityQuery">Whether the dial only identifies the listening node.</param>
    /// <returns>The peer that owns the connection, or null if the dial only identified the node; and the node that
    /// responded.</returns>
    /// <remarks>A name can lead to this node and to others. If the dial reaches this node, the remaining addresses are
    /// tried.</remarks>
    public async Task<(TcpPeer? Owner, Peer Node)> ConnectAsync(
        IPAddress[] addresses, int port, ulong seen, bool isIdentityQuery)
    {
        try
        {
            return await ConnectAsync(transport.Upgrade, addresses, port, seen, isIdentityQuery).ConfigureAwait(false);
        }
        catch (HandshakeException exception) when (exception.IsPlainPeer && transport.Upgrade.AllowsPlain)
        {
            return await ConnectAsync(PlainStreams.Instance, addresses, port, seen, isIdentityQuery)
                .ConfigureAwait(false);
        }
    }

    private async Task<(TcpPeer? Owner, Peer Node)> ConnectAsync(
        IStreamUpgrade upgrade, IPAddress[] addresses, int port, ulong seen, bool isIdentityQuery)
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
                return await HandshakeAsync(upgrade, socket, seen, isIdentityQuery).ConfigureAwait(false);
            }
            catch (HandshakeException e) when (e.OwnAddress is not null && Array.IndexOf(addresses, e.OwnAddress) >= 0
                && addresses.Length > 1)
            {
                self = e;
                addresses = [.. addresses.Where(address => !address.Equals(e.OwnAddress))];
            }
            catch (Exception e) when (self is not null && e is not HandshakeException)
            {
                throw self;
            }
        }
    }

    private async Task<(TcpPeer? Owner, Peer Node)> HandshakeAsync(
        IStreamUpgrade upgrade, Socket socket, ulong seen, bool isIdentityQuery)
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
            HandshakeResult other = await transport.Handshake
                .DialAsync(upgraded, remote, numbers, isIdentityQuery, either.Token).ConfigureAwait(false);
            if (other.IsIdentityQuery)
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
        return await ParallelConnect.RunAsync(
            LinkLocalScopes.Expand(addresses, transport.ScopeId),
            (address, cancelled) => TcpSockets.ConnectAsync(new IPEndPoint(address, port), cancelled),
            transport.TimeProvider,
            either.Token).ConfigureAwait(false);
    }
}
