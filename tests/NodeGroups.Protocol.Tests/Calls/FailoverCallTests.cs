using NodeGroups.Protocol;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Tests.Calls;

/// <summary>Which failed calls count as undelivered, so that another member may get them.</summary>
internal sealed class FailoverCallTests
{
    private static readonly Member s_member = LoneMachine.Record(2);
    private static readonly Peer s_byName = new(NodeId.None, new NodeAddress("worker.example", s_member.Address.Port));

    private static IEnumerable<Peer> Targets() => [s_member.ToPeer(), new Peer(NodeId.None, s_member.Address)];

    [Test]
    public void Request_should_leave_as_soon_as_the_connection_opens([ValueSource(nameof(Targets))] Peer target)
    {
        LoneMachine node = Create();
        Call(node, target, 1);
        Assert.That(Sent<CallRequest>(node), Is.Empty);

        node.Now += TimeSpan.FromSeconds(1);
        Signal(node, PeerSignal.Connected);
        RefuseCancellation(node);
        Call(node, target, 2);

        Assert.That(Sent<CallRequest>(node).Select(request => request.Timeout.TotalSeconds), Is.EqualTo([2, 3]));
        Assert.That(node.Effects.Completed, Is.Empty);
    }

    [Test]
    public void Only_a_request_that_was_held_back_should_be_undelivered(
        [ValueSource(nameof(Targets))] Peer target,
        [Values(PeerSignal.Refused, PeerSignal.TimedOut, PeerSignal.Rejected, PeerSignal.Reset)] PeerSignal failure)
    {
        LoneMachine node = Create();
        Call(node, target, 1);
        Signal(node, PeerSignal.Connected);
        Signal(node, PeerSignal.Closed);
        Call(node, target, 2);

        Signal(node, failure);
        Signal(node, PeerSignal.Connected);

        Assert.That(node.Effects.Completed.Select(call => call.Result), Has.Exactly(2).EqualTo(CallResult.Unreachable));
        Assert.That(node.Effects.Undelivered, Is.EqualTo([2]));
        Assert.That(Sent<CallRequest>(node), Has.Length.EqualTo(1));
    }

    [Test]
    public void Reply_should_reveal_an_unreported_connection_until_it_ends([Values] bool isByName)
    {
        LoneMachine node = Create();
        Peer target = isByName ? s_byName : s_member.ToPeer();
        Call(node, target, 1);

        RefuseCancellation(node);
        Call(node, target, 2);
        Signal(node, PeerSignal.Finished);
        Call(node, target, 3);

        Assert.That(Sent<CallRequest>(node), Has.Length.EqualTo(2));
        Assert.That(node.Effects.Completed, Is.Empty);
    }

    [Test]
    public void Request_should_not_leave_after_its_call_has_ended([Values] bool isCancelled)
    {
        LoneMachine node = Create();
        Call(node, s_member.ToPeer(), 1);
        if (isCancelled)
        {
            node.Execute(new CancelCall(1));
        }
        else
        {
            node.Now += TimeSpan.FromSeconds(3);
        }

        Signal(node, PeerSignal.Connected);

        Assert.That(Sent<CallRequest>(node), Is.Empty);
    }

    [Test]
    public void Held_call_should_be_undelivered_when_its_member_leaves()
    {
        LoneMachine node = Create();
        Call(node, s_member.ToPeer(), 1);

        node.Hear(3, s_member.With(MemberStatus.Left, 1));

        Assert.That(node.Effects.Undelivered, Is.EqualTo([1]));
    }

    [TestCase(0.4, false, 100, true)]
    [TestCase(0.6, false, 100, false)]
    [TestCase(0.4, true, 100, false)]
    [TestCase(0.4, false, 101, false)]
    public void Sent_call_should_be_undelivered_only_if_it_crossed_the_departure_of_an_idle_member(
        double seconds, bool hasDrained, int members, bool expected)
    {
        LoneMachine node = Create();
        node.Hear(3, [.. Enumerable.Range(3, members - 2).Select(number => LoneMachine.Record(number))]);
        Signal(node, PeerSignal.Connected);
        Call(node, s_member.ToPeer(), 1);

        node.Now += TimeSpan.FromSeconds(seconds);
        node.HearItself(LoneMachine.Record(2, MemberStatus.Left, 2, null, hasDrained ? [GroupName.Draining] : []));
        Signal(node, PeerSignal.Finished);

        Assert.That(node.Effects.Completed.Single().Result, Is.EqualTo(CallResult.Unreachable));
        Assert.That(node.Effects.Undelivered, Has.Count.EqualTo(expected ? 1 : 0));
    }

    [Test]
    public void Draining_member_should_get_no_request([ValueSource(nameof(Targets))] Peer target)
    {
        LoneMachine node = Create();
        Signal(node, PeerSignal.Connected);
        node.HearItself(LoneMachine.Record(2, MemberStatus.Alive, 1, null, GroupName.Draining));

        Call(node, target, 1);

        Assert.That(node.Effects.Completed.Single().Result, Is.EqualTo(CallResult.Stopping));
    }

    private static LoneMachine Create()
    {
        LoneMachine node = new();
        node.Hear(3, LoneMachine.Record(3), s_member);
        return node;
    }

    private static void Call(LoneMachine node, Peer target, long token)
    {
        RequestContent request = new(GroupName.All, "charge", TimeSpan.FromSeconds(3), "", new byte[] { 1 });
        node.Machine.CallWithFailover(token, target, request, node.Now, node.Effects);
    }

    private static void Signal(LoneMachine node, PeerSignal signal) =>
        node.Execute(new ReportPeerSignal(s_member.ToPeer(), signal));

    private static void RefuseCancellation(LoneMachine node) => node.Receive(
        s_member.ToPeer(), new CallReply(Sent<CallCancel>(node).Single().CallId, CallResult.Refused, "", default));

    private static T[] Sent<T>(LoneMachine node) => [.. node.Effects.Sent.Select(sent => sent.Message).OfType<T>()];
}
