using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>When a missing rumor is requested after a copy of its origin has come late, at second 0.</summary>
public sealed class OriginLagTests
{
    private static readonly NodeId s_origin = GossipProbe.IdOf(1);

    [TestCase(0.05, 0, 0, Description = "The usual waits suffice.")]
    [TestCase(1, 0, 2)]
    [TestCase(1, 4, 5, Description = "Half of the lag has faded.")]
    [TestCase(1, 8, 8, Description = "The lag is forgotten.")]
    [TestCase(8, 0, 8, Description = "No further copy comes, so the queue is empty by then.")]
    [TestCase(8, 20, 20, Description = "An overload long ago delays nothing.")]
    public void Request_should_wait_for_twice_the_lag_while_copies_come(double lag, double missingSince, double expected)
    {
        OriginLag streams = new();
        streams.OnCopy(s_origin, TimeSpan.FromSeconds(lag), GossipProbe.At(0));
        MonotonicTime now = GossipProbe.At(missingSince);

        Assert.That(MonotonicTime.Max(now, streams.FindOverdue(s_origin, now, now)), Is.EqualTo(GossipProbe.At(expected)));
        Assert.That(streams.FindOverdue(GossipProbe.IdOf(2), now, now), Is.EqualTo(now), "other origins have other queues");
    }

    [TestCase("broadcast", ExpectedResult = false)]
    [TestCase("rumor", ExpectedResult = true)]
    [TestCase("push-forever", ExpectedResult = true)]
    public bool Request_should_not_wait_if_the_strategy_repeats_its_copies(string strategy)
    {
        GossipProbe probe = new(0, runBytes: 4096);
        probe.SetView(new GroupGossipOptions(GossipStrategies.FromName(strategy)!, Fanout.Constant(1)), 0, 1, 2);
        probe.Receive(1, GossipProbe.Rumor(1, 1));
        probe.Receive(2, new GossipDigest("g", WantsReply: false, [new(s_origin, 1, 2, [])]));
        probe.Receive(1, GossipProbe.Rumor(1, 2), seconds: 1);

        probe.Receive(2, new GossipDigest("g", WantsReply: false, [new(s_origin, 1, 3, [])]), seconds: 1);
        probe.Engine.Advance(GossipProbe.At(2));
        probe.Engine.Outbox.Flush();

        return probe.SentOf<GossipPull>().Any();
    }
}
