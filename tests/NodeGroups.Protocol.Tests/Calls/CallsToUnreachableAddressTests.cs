using NodeGroups.Protocol;
using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Tests.Calls;

/// <summary>The transport reports a failed dial, although no member at the address is known to be gone.</summary>
internal sealed class CallsToUnreachableAddressTests
{
    private const long Token = 77;

    private static readonly Member There = LoneMachine.Record(3);

    private static IEnumerable<Peer> Targets() => [There.ToPeer(), new Peer(NodeId.None, There.Address)];

    [Test]
    public void Call_should_end_with_the_words_of_the_transport(
        [ValueSource(nameof(Targets))] Peer target,
        [Values(PeerSignal.TimedOut, PeerSignal.Rejected)] PeerSignal signal)
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2), There);
        Call(node, target);
        node.Execute(new ReportPeerSignal(new Peer(NodeId.None, There.Address), signal, "no such host."));
        CompletedCall ended = node.Effects.Completed.Single();
        Assert.That(
            (ended.Token, ended.Result, ended.ErrorText),
            Is.EqualTo((Token, CallResult.Unreachable, "no such host.")));
    }

    [Test]
    public void Member_should_stay_and_its_own_calls_continue()
    {
        LoneMachine node = new();
        node.Hear(2, LoneMachine.Record(2), There);
        node.Receive(There.ToPeer(), new CallRequest(1, default, "get", TimeSpan.FromSeconds(3), "", default));
        node.Effects.Notices.Clear();
        node.Effects.Sent.Clear();
        node.Execute(new ReportPeerSignal(There.ToPeer(), PeerSignal.TimedOut));
        Assert.That(node.All.Find(There.Id)!.Status, Is.EqualTo(MemberStatus.Alive));
        Assert.That(node.Effects.Notices, Is.Empty);
        Assert.That(node.Effects.Sent, Is.Empty, "it is not even probed");
        Assert.That(node.Effects.Invoked, Has.Count.EqualTo(1));
        Assert.That(node.Effects.CancelledInvocations, Is.Empty);
    }

    [Test]
    public void Call_of_a_node_to_itself_should_continue_when_its_address_refuses_it()
    {
        LoneMachine node = new();
        Peer self = LoneMachine.Record(1).ToPeer();
        Call(node, self);
        node.Execute(new ReportPeerSignal(new Peer(NodeId.None, self.Address), PeerSignal.Rejected));
        Assert.That(node.Effects.Completed, Is.Empty);
    }

    private static void Call(LoneMachine node, Peer target) => node.Call(Token, target, TimeSpan.FromSeconds(3));
}
