using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>A trace goes ahead of its rumor, and belongs to no other.</summary>
public sealed class RumorTraceTests
{
    private static readonly PublishedTrace s_trace = new("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");

    private static readonly GroupGossipOptions s_broadcast = new(GossipStrategies.Broadcast, Fanout.Constant(1));

    [Test]
    public void Only_a_traced_publication_should_cost_a_further_message([Values] bool isTraced)
    {
        GossipProbe probe = Start();

        probe.Engine.Publish(new PublishRumor(7, "g", RumorKind.Message, "t", new byte[3]) { Trace = isTraced ? s_trace : null }, default);

        Assert.That(
            probe.Sent.Where(static sent => sent.To.Id == GossipProbe.IdOf(1)).Select(static sent => sent.Message.GetType()),
            Is.EqualTo(isTraced ? [typeof(RumorTrace), typeof(RumorMessage)] : new[] { typeof(RumorMessage) }));
    }

    [Test]
    public void Trace_should_reach_only_its_own_rumor_of_a_run_and_travel_on_in_a_repair([Range(1, 3)] int traced)
    {
        GossipProbe probe = Start();
        RumorTrace trace = new("g", GossipProbe.IdOf(1), (ulong)traced, s_trace);
        probe.Receive(1, trace);
        probe.Receive(2, trace with { Origin = GossipProbe.IdOf(2), Sequence = 1 });

        probe.Receive(1, new RumorRun(GossipProbe.Rumor(1, 1) with { Payload = default }, 3, new byte[] { 1, 0, 7, 1, 0, 8, 1, 0, 9 }));
        probe.Receive(2, new GossipPull("g", GossipProbe.IdOf(1), [1, 2, 3]));

        Assert.That(probe.Delivered.Select(static rumor => rumor.Trace), Is.EqualTo(Enumerable.Range(1, 3).Select(one => one == traced ? s_trace : null)));
        Assert.That(probe.SentOf<RumorTrace>(), Is.EqualTo([trace]));
    }

    [Test]
    public void Trace_of_several_rumors_should_reach_each_of_them_and_no_other()
    {
        GossipProbe probe = Start();
        probe.Receive(1, new RumorTrace("g", GossipProbe.IdOf(1), 2, s_trace) { Count = 2 });

        probe.Receive(1, new RumorRun(GossipProbe.Rumor(1, 1) with { Payload = default }, 4, new byte[] { 1, 0, 6, 1, 0, 7, 1, 0, 8, 1, 0, 9 }));

        Assert.That(probe.Delivered.Select(static rumor => rumor.Trace), Is.EqualTo([null, s_trace, s_trace, null]));
    }

    [Test]
    public void Traces_whose_rumors_never_come_should_be_bounded_and_cost_no_rumor()
    {
        GossipProbe probe = Start();
        for (ulong sequence = 1; sequence <= 1000; sequence++)
        {
            probe.Receive(1, new RumorTrace("g", GossipProbe.IdOf(1), sequence, s_trace));
        }

        probe.Receive(1, GossipProbe.Rumor(1, 1));

        Assert.That(probe.Delivered.Single().Trace, Is.Null);
    }

    private static GossipProbe Start()
    {
        GossipProbe probe = new(0);
        probe.SetView(s_broadcast, 0, 1, 2);
        return probe;
    }
}
