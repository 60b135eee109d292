using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>What a peer can take of a node after its handshake.</summary>
[TestFixture]
public sealed class TcpPeerLimitTests
{
    private static readonly NodeAddress Elsewhere = NodeAddress.Loopback(9);

    [Test]
    public async Task Peer_should_not_keep_more_than_two_connections([Values] bool isAtManyAddresses)
    {
        FakeTimeProvider time = new();
        using FakeLoggers logs = new();
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, time: time, logs: logs);
        List<RawPeer> connections = [];
        for (int i = 1; i <= 10; i++)
        {
            // It never answers a close marker.
            NodeAddress address = isAtManyAddresses ? NodeAddress.Loopback(i) : Elsewhere;
            connections.Add(await ConnectAsync(node, id: 9, address, dial: i));
            time.Advance(TimeSpan.FromMilliseconds(1));
        }

        for (int second = 0; second < 15; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.That(node.Counters.FailedFor(TransportFailureReason.Limit), Is.EqualTo(8));
        await Task.WhenAll(connections[..8].Select(connection => connection.ReadToEndAsync()));
        await connections[9].SendAsync(TestNode.Frame(7));
        Assert.That(TestNode.Number(await node.NextFrameAsync()), Is.EqualTo(7));
        Assert.That(logs.Warnings.First(), Does.Contain("more than 2 connections"));
        connections.ForEach(connection => connection.Dispose());
    }

    [Test]
    public async Task Oldest_unfinished_frame_should_end_its_connection_when_all_hold_too_much()
    {
        FakeTimeProvider time = new();
        TransportLimits limits = new() { ReceiveQueueBytes = 380 * 1024 };
        await using TestNode node =
            await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, time: time, limits: limits);
        List<RawPeer> peers = [];
        for (int i = 0; i < 4; i++)
        {
            peers.Add(await ConnectAsync(node, id: (ulong)i + 2, NodeAddress.Loopback(i + 2), dial: 1));
            byte[] start = new byte[100 * 1024];
            BinaryPrimitives.WriteInt32LittleEndian(start, 200 * 1024);
            await peers[i].SendAsync(start);
            await HoldsAsync(i + 1, 84 * 1024);
            time.Advance(TimeSpan.FromMilliseconds(1));
        }

        // All make progress, so none is stalled.
        time.Advance(TimeSpan.FromSeconds(6));
        await Task.WhenAll(peers.Select(peer => peer.SendAsync(new byte[20 * 1024])));
        await HoldsAsync(4, 104 * 1024);
        Assert.That(node.Counters.Failures, Is.Zero);
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.That((await node.NextSignalAsync(PeerSignal.TimedOut)).From.Id, Is.EqualTo(new NodeId(2, 2)));
        await peers[0].ReadToEndAsync();
        await Task.WhenAll(peers[1..].Select(peer => peer.SendAsync(new byte[80 * 1024])));
        for (int i = 1; i < 4; i++)
        {
            Assert.That((await node.NextFrameAsync()).Frame.Length, Is.EqualTo(200 * 1024));
        }

        Assert.That(node.Counters.FailedFor(TransportFailureReason.StalledFrame), Is.EqualTo(1));
        peers.ForEach(peer => peer.Dispose());

        async Task HoldsAsync(int count, int bytes)
        {
            TcpConnections connections = ((TcpTransport)node.Transport).Connections;
            while (connections.Open.Count(connection => connection.Reader?.PartialBytes >= bytes) < count)
            {
                node.Cancel.ThrowIfCancellationRequested();
                await Task.Yield();
            }
        }
    }

    [Test]
    [Platform("Linux", Reason = "Elsewhere the dialling end can get another address.")]
    [SeveralLoopbackAddresses]
    public async Task Connection_within_a_machine_should_be_recognized_at_each_of_its_addresses()
    {
        using Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Any, 0));
        listener.Listen();
        using Socket dialling = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await dialling.ConnectAsync("127.0.0.2", ((IPEndPoint)listener.LocalEndPoint!).Port);
        using Socket accepted = await listener.AcceptAsync();
        Assert.That(RemoteEnd.Of(accepted).EndPoint, Is.EqualTo(dialling.LocalEndPoint));
        Assert.That(RemoteEnd.Of(accepted).Host, Is.EqualTo(IPAddress.Loopback));
    }

    private static async Task<RawPeer> ConnectAsync(TestNode node, ulong id, NodeAddress address, int dial)
    {
        RawPeer peer = await RawPeer.ConnectAsync(node);
        await peer.SendAsync(RawPeer.Introduce(HandshakeKind.Hello, id, address, new DialNumbers((ulong)dial, 0)));
        await peer.ReadHandshakeAsync();
        await node.NextSignalAsync(PeerSignal.Connected);
        return peer;
    }
}
