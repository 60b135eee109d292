using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests;

/// <summary>A node leaves the others' views first, and ends when it has finished what it has begun.</summary>
internal sealed class LeavingTests
{
    private static readonly Peer s_peer = LoneMachine.Record(2).ToPeer();

    [Test]
    public void Leaving_node_should_still_serve_callers_that_do_not_know_it()
    {
        LoneMachine node = Announce();
        node.Effects.Sent.Clear();
        node.Receive(s_peer, Request(1));
        node.Execute(new CompleteInvocation(s_peer, 1, CallResult.Replied, "", default));

        Assert.That(node.Effects.Invoked.Select(call => call.Request.CallId), Is.EqualTo(new[] { 1UL }));
        Assert.That(Replies(node), Is.EqualTo(new[] { (1UL, CallResult.Replied) }));
        Assert.That(node.Effects.Sent.Select(sent => sent.Message).OfType<MemberUpdates>().Single().Updates[0],
            Has.Property(nameof(Member.Status)).EqualTo(MemberStatus.Left), "the caller is told");
    }

    [Test]
    public void Node_that_has_announced_its_leave_should_call_others_and_probe_no_member()
    {
        LoneMachine node = Announce();
        node.Call(5, s_peer, TimeSpan.FromMinutes(9));
        node.Receive(s_peer, new CallReply(1, CallResult.Replied, "", default));
        node.AdvanceTo(TimeSpan.FromMinutes(5));

        Assert.That(node.Effects.Completed.Single().Result, Is.EqualTo(CallResult.Replied));
        Assert.That(
            node.Effects.Sent.Select(sent => sent.Message), Has.None.InstanceOf<Ping>().And.None.InstanceOf<Sync>());
        Assert.That(node.All.Contains(LoneMachine.Id(1)), Is.True, "its own views stay as they were");
    }

    [Test]
    public void Node_should_be_silent_after_it_has_left_as_announced()
    {
        LoneMachine node = Announce();
        node.Receive(s_peer, Request(1));
        node.Receive(s_peer, Request(2));
        node.Execute(new CompleteInvocation(s_peer, 2, CallResult.Replied, "", default));
        node.Execute(new LeaveCluster());
        node.Receive(s_peer, Request(3));

        Assert.That(Replies(node), Is.EqualTo(new[] { (2UL, CallResult.Replied) }));
        Assert.That(node.Effects.LeaveCount, Is.EqualTo(1));
        Assert.That(node.Machine.NextDeadline.IsNever, Is.True);
    }

    [Test]
    public void Call_should_get_its_answer_from_a_member_that_has_left_meanwhile()
    {
        LoneMachine node = Call(out _);
        node.HearItself(LoneMachine.Record(2, MemberStatus.Left, incarnation: 1));
        node.AdvanceTo(TimeSpan.FromSeconds(30));
        node.Receive(s_peer, new CallReply(1, CallResult.Replied, "", default));
        Assert.That(node.Effects.Completed.Single().Result, Is.EqualTo(CallResult.Replied));
    }

    [Test]
    public void Call_should_end_with_the_last_connection_of_a_member_only_when_that_has_left()
    {
        LoneMachine node = Call(out ReportPeerSignal finished);
        node.Execute(finished);
        Assert.That(node.Effects.Completed, Is.Empty, "a quiet connection was closed");

        node.HearItself(LoneMachine.Record(2, MemberStatus.Left, incarnation: 1));
        node.Execute(finished);
        Assert.That(node.Effects.Completed.Single().Result, Is.EqualTo(CallResult.Unreachable));
    }

    [Test]
    public void Call_to_a_member_that_has_just_left_should_go_out_while_a_connection_stands()
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2));
        node.Execute(new ReportPeerSignal(s_peer, PeerSignal.Connected));
        node.HearItself(LoneMachine.Record(2, MemberStatus.Left, incarnation: 1));
        node.Call(5, s_peer, TimeSpan.FromMinutes(1));
        Assert.That(node.Effects.Sent[^1].Message, Is.InstanceOf<CallRequest>());

        node.Execute(new ReportPeerSignal(s_peer, PeerSignal.Finished));
        node.Call(6, s_peer, TimeSpan.FromMinutes(1));
        Assert.That(
            node.Effects.Completed.Select(call => (call.Token, call.Result)),
            Is.EqualTo(new[] { (5L, CallResult.Unreachable), (6L, CallResult.Unreachable) }));
    }

    private static LoneMachine Announce()
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2));
        node.Execute(new AnnounceLeave());
        Assert.That(node.Effects.Sent[^1].Message, Is.InstanceOf<MemberUpdates>());
        return node;
    }

    private static LoneMachine Call(out ReportPeerSignal finished)
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2));
        node.Call(5, s_peer, TimeSpan.FromMinutes(1));
        finished = new ReportPeerSignal(s_peer, PeerSignal.Finished);
        return node;
    }

    private static CallRequest Request(ulong id) => new(id, default, "m", TimeSpan.FromMinutes(1), "", default);

    private static IEnumerable<(ulong CallId, CallResult Result)> Replies(LoneMachine node) =>
        node.Effects.Sent.Select(sent => sent.Message).OfType<CallReply>()
            .Select(reply => (reply.CallId, reply.Result));
}
