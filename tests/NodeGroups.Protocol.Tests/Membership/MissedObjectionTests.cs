using NodeGroups.Protocol.Tests.Support;

namespace NodeGroups.Protocol.Tests.Membership;

/// <summary>In a large cluster, a node that has missed an objection depends on its peers to learn of it.</summary>
internal sealed class MissedObjectionTests
{
    [Test]
    public void Probe_that_repeats_a_refuted_suspicion_should_be_corrected([Values] bool isAnswer)
    {
        LoneMachine lone = new();
        lone.Hear(2, [.. Enumerable.Range(2, 40).Select(number => LoneMachine.Record(number))]);
        Member objection = LoneMachine.Record(3, incarnation: 1);
        lone.HearItself(objection);
        lone.Effects.Sent.Clear();
        Peer prober = LoneMachine.Record(2).ToPeer();
        Member[] suspicion = [LoneMachine.Record(3, MemberStatus.Suspect)];

        lone.Receive(prober, isAnswer ? new Ack(1, suspicion) : new Ping(1, suspicion));

        IEnumerable<Member> corrections = lone.Effects.Sent.Where(sent => sent.To == prober)
            .Select(sent => sent.Message).OfType<MemberUpdates>().SelectMany(message => message.Updates);
        Assert.That(corrections, Is.EqualTo(new[] { objection }));
    }
}
