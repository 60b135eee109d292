using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Tests.Transport;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Runtime;

/// <summary>One peer is stuck, and as many frames wait for room as may.</summary>
internal sealed class FrameSenderTests
{
    private static readonly TransportLimits Small = new()
    {
        SendQueueBytes = 4096,
        ReceiveQueueFrames = 1,
        HandshakeTimeout = TimeSpan.FromHours(1),
    };

    [Test]
    public async Task Frames_for_a_stuck_peer_should_be_dropped_at_once_over_tcp()
    {
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: Small);
        using Socket silent = RawPeer.Listen(out NodeAddress address);
        Check(node, address);
    }

    [Test]
    public async Task Frames_for_a_stuck_peer_should_be_dropped_at_once_in_memory()
    {
        InMemoryNetwork network = new();
        await using TestNode node = await TestNode.OpenAsync(network, 1, limits: Small);
        await using TestNode stuck = await TestNode.OpenAsync(network, 2, limits: Small);
        ((InMemoryTransport)stuck.Transport).Inbox.Post(
            new InboundBatch(new Peer(node.Id, node.Address), TestNode.Frame(1), 1, PeerSignal.None));
        Check(node, stuck.Address);
    }

    [Test]
    public async Task Payloads_should_be_dropped_before_calls_and_for_their_own_peer_alone()
    {
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: Small);
        using Socket first = RawPeer.Listen(out NodeAddress stuck);
        using Socket second = RawPeer.Listen(out NodeAddress other);
        FrameSender sender = CreateSender(node, node.Cancel);
        RumorMessage rumor = new(GroupName.All, node.Id, 1, 1, RumorKind.Message, "t", new byte[4000]);
        for (int i = 0; i < 1 + FrameSender.PayloadWaitingLimit + 10; i++)
        {
            sender.Send(new Peer(new NodeId(2, 2), stuck), rumor);
        }

        // The first passes the payloads, and the second waits behind it.
        CallRequest call = new(1, GroupName.All, "method", TimeSpan.FromSeconds(1), string.Empty, new byte[4000]);
        sender.Send(new Peer(new NodeId(2, 2), stuck), call);
        sender.Send(new Peer(new NodeId(2, 2), stuck), call);
        sender.Send(new Peer(new NodeId(3, 3), other), rumor);
        sender.Send(new Peer(new NodeId(3, 3), other), rumor);

        Assert.That((sender.Dropped, sender.Backlogs.Total), Is.EqualTo((10, FrameSender.PayloadWaitingLimit + 2)));
        Assert.That((sender.Backlogs.HoldsCall(stuck), sender.Backlogs.HoldsCall(other)), Is.EqualTo((true, false)));
    }

    [Test]
    public async Task Stuck_peers_should_share_the_budget_of_a_small_heap()
    {
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: Small);
        using Socket first = RawPeer.Listen(out NodeAddress stuck);
        using Socket second = RawPeer.Listen(out NodeAddress other);
        DialProblems dials = new((IInspectableTransport)node.Transport);
        SendFailures failures = new(NullLogger.Instance, TimeProvider.System, dials);
        FrameSender sender = new(node.Transport, TimeProvider.System, failures, budget: 40_000, node.Cancel);
        RumorMessage rumor = new(GroupName.All, node.Id, 1, 1, RumorKind.Message, "t", new byte[4000]);

        for (int i = 0; i < 100; i++)
        {
            sender.Send(new Peer(new NodeId(2, 2), stuck), rumor);
            sender.Send(new Peer(new NodeId(3, 3), other), rumor);
        }

        Assert.That(sender.Backlogs.Total, Is.EqualTo(10));
    }

    [Test]
    public async Task Frames_and_waiters_of_a_dead_member_should_be_dropped_except_those_of_membership()
    {
        await using TestNode node = await TestNode.OpenAsync(TcpTransportFactory.Instance, 1, limits: Small);
        using Socket listener = RawPeer.Listen(out NodeAddress address);
        byte[] probe = TestNode.Frame(3, membership: true);
        await node.Transport.SendAsync(address, TestNode.Frame(1, 4000), node.Cancel);
        Task waiting = node.Transport.SendAsync(address, TestNode.Frame(2, 4000), node.Cancel).AsTask();
        await node.Transport.SendAsync(address, probe, node.Cancel);
        Assert.That(waiting.IsCompleted, Is.False);

        ((IInspectableTransport)node.Transport).Abandon(
            new Member(new NodeId(2, 2), "dead", address, MemberStatus.Dead, 0, []));

        await waiting;
        Assert.That(node.Counters.FramesDropped, Is.EqualTo(2));
        using RawPeer peer = new(await listener.AcceptAsync(node.Cancel), node.Cancel);
        await peer.ReadHandshakeAsync();
        await peer.SendAsync(RawPeer.Introduce(HandshakeKind.Accept, 2, address, default));
        Assert.That(await peer.ReadAsync(64), Is.EqualTo(probe));
    }

    private static FrameSender CreateSender(TestNode node, CancellationToken stopped)
    {
        DialProblems dials = new((IInspectableTransport)node.Transport);
        SendFailures failures = new(NullLogger.Instance, TimeProvider.System, dials);
        return new FrameSender(node.Transport, TimeProvider.System, failures, budget: null, stopped);
    }

    private static void Check(TestNode node, NodeAddress stuck)
    {
        const int dropped = 100;
        using CancellationTokenSource stopped = new();
        FrameSender sender = CreateSender(node, stopped.Token);
        CallRequest call = new(1, GroupName.All, "method", TimeSpan.FromSeconds(1), string.Empty, new byte[4000]);
        const int lanes = 2;
        for (int i = 0; i < lanes + FrameSender.WaitingLimit + dropped; i++)
        {
            sender.Send(new Peer(new NodeId(2, 2), stuck), call);
        }

        Assert.That(sender.Dropped, Is.EqualTo(dropped), "counted by now, not when a waiter has been cancelled");
        stopped.Cancel();
    }
}
