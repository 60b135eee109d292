using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>A connection that a peer no longer uses is closed. The clock stands still, so that no timeout closes it
/// instead.</summary>
internal sealed class TcpDiscardedConnectionTests
{
    private const ulong PeerId = 2;
    private const ulong SuccessorId = 3;

    private static readonly byte[] s_closeMarker = new byte[4];

    [Test]
    public async Task Connection_to_an_earlier_node_should_be_closed_when_its_successor_connects()
    {
        await using TestNode node = await OpenAsync();
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        using RawPeer old = await ConnectAsync(node, address, dial: 1);
        await AssertInUseAsync(node, old, address);

        using RawPeer successor = await RawPeer.ConnectAsync(node);
        await successor.SendAsync(RawPeer.Introduce(HandshakeKind.Hello, SuccessorId, address, new DialNumbers(1, 0)));
        using RawPeer query = new(await listener.AcceptAsync(node.Cancel), node.Cancel);
        await query.ReadHandshakeAsync();
        await query.SendAsync(
            RawPeer.Introduce(HandshakeKind.Accept, SuccessorId, address, default) with { IsIdentityQuery = true });
        await successor.ReadHandshakeAsync();

        await AssertClosedAsync(old);
        await AssertClosedAsync(query);
        await AssertInUseAsync(node, successor, address);
    }

    [Test]
    public async Task Older_of_two_dials_should_be_closed([Values] bool arrivesFirst)
    {
        await using TestNode node = await OpenAsync();
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        using RawPeer first = await ConnectAsync(node, address, dial: 2);
        await AssertInUseAsync(node, first, address);

        using RawPeer second = await ConnectAsync(node, address, dial: arrivesFirst ? 3u : 1u);
        (RawPeer older, RawPeer newer) = arrivesFirst ? (first, second) : (second, first);
        Assert.That(await older.ReadAsync(s_closeMarker.Length), Is.EqualTo(s_closeMarker));
        await older.SendAsync(s_closeMarker);

        await AssertClosedAsync(older);
        await AssertInUseAsync(node, newer, address);
    }

    [Test]
    public async Task Connection_should_be_closed_only_when_its_own_member_is_dead()
    {
        await using TestNode node = await OpenAsync();
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        using RawPeer peer = await ConnectAsync(node, address, dial: 1);
        await AssertInUseAsync(node, peer, address);

        Abandon(SuccessorId);
        await AssertInUseAsync(node, peer, address);

        Abandon(PeerId);
        await AssertClosedAsync(peer);

        void Abandon(ulong id) => ((IInspectableTransport)node.Transport).Abandon(
            new Member(new NodeId(id, id), "dead", address, MemberStatus.Dead, 0, []));
    }

    private static Task<TestNode> OpenAsync() =>
        TestNode.OpenAsync(TcpTransportFactory.Instance, 1, time: new FakeTimeProvider());

    private static async Task<RawPeer> ConnectAsync(TestNode node, NodeAddress address, ulong dial)
    {
        RawPeer peer = await RawPeer.ConnectAsync(node);
        await peer.SendAsync(RawPeer.Introduce(HandshakeKind.Hello, PeerId, address, new DialNumbers(dial, 0)));
        await peer.ReadHandshakeAsync();
        return peer;
    }

    private static async Task AssertInUseAsync(TestNode node, RawPeer peer, NodeAddress address)
    {
        // The peer sends first: until the connection is attached, a frame of the node would start a dial.
        byte[] frame = TestNode.Frame(1);
        await peer.SendAsync(frame);
        await node.NextSignalAsync(PeerSignal.None);
        await node.Transport.SendAsync(address, frame, node.Cancel);
        Assert.That(await peer.ReadAsync(frame.Length), Is.EqualTo(frame));
    }

    private static Task AssertClosedAsync(RawPeer peer) =>
        Assert.ThatAsync(peer.ReadToEndAsync, Throws.Nothing, "the connection is still open");
}
