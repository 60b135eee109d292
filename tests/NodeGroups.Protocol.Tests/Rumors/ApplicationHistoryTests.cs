using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Which rumors are older than the application.</summary>
public sealed class ApplicationHistoryTests
{
    private static readonly GroupGossipOptions s_broadcast = new(GossipStrategies.Broadcast, Fanout.Constant(1));

    /// <summary>The application has run for 10 seconds when the rumor arrives, 4 of them before its node.</summary>
    [TestCase(null, ExpectedResult = false)]
    [TestCase(7, ExpectedResult = false)]
    [TestCase(10.001, ExpectedResult = false)]
    [TestCase(10.002, ExpectedResult = true)]
    public bool Rumor_should_be_history_only_if_its_stated_age_proves_it(double? age)
    {
        GossipProbe probe = Start();
        if (age is { } seconds)
        {
            probe.Receive(1, Ages(seconds), seconds: 6);
        }

        probe.Receive(1, GossipProbe.Rumor(1, 1), seconds: 6);

        return probe.Delivered.Single().IsHistory;
    }

    [Test]
    public void Rumor_that_may_have_waited_for_a_paused_node_should_be_history_neither_there_nor_further_on()
    {
        GossipProbe probe = Start();
        probe.Engine.OnPaused(TimeSpan.FromSeconds(30), GossipProbe.At(6));
        probe.Receive(1, GossipProbe.Rumor(1, 1), seconds: 6);

        probe.Receive(2, new GossipPull("g", GossipProbe.IdOf(1), [1]), seconds: 8);

        Assert.That(probe.Delivered.Single().IsHistory, Is.False);
        Assert.That(probe.SentOf<GossipAges>().Single().Ages.Single().Age, Is.EqualTo(TimeSpan.FromSeconds(2)));
    }

    /// <summary>Only the age of the second rumor arrives. A copy that applies the first and skips the second is stale.</summary>
    [TestCase(1UL, 2UL, new[] { false, true }, 1)]
    [TestCase(2UL, 1UL, new[] { true, true }, 0)]
    public void Rumor_without_an_age_before_history_should_be_history_or_reported(ulong first, ulong then, bool[] history, int warnings)
    {
        GossipProbe probe = Start();
        probe.Receive(1, Ages(20, sequence: 2), seconds: 6);
        int before = probe.HistoryWarnings;

        probe.Receive(1, GossipProbe.Rumor(1, first), seconds: 6);
        probe.Receive(1, GossipProbe.Rumor(1, then), seconds: 6);

        Assert.That(probe.Delivered.Select(static rumor => rumor.IsHistory), Is.EqualTo(history));
        Assert.That(probe.HistoryWarnings - before, Is.EqualTo(warnings));
    }

    [TestCase(7, ExpectedResult = 1)]
    [TestCase(55, ExpectedResult = 0)]
    public int Large_payload_that_no_member_has_any_more_should_count_as_lost_unless_it_is_history(double age)
    {
        GossipProbe probe = Start();
        ReadOnlyMemory<byte> description = LargePayload.Describe(new byte[1000], probe.Settings.Gossip);
        probe.Receive(1, Ages(age), seconds: 6);
        probe.Receive(1, GossipProbe.Rumor(1, 1) with { Kind = RumorKind.LargeMessage, Payload = description }, seconds: 6);

        probe.RunWithoutHolders(6, 7);

        Assert.That(probe.Counters.TransfersDropped, Is.EqualTo(1));
        return probe.Losses.Count;
    }

    private static GossipProbe Start()
    {
        GossipSettings settings = new() { Large = new LargePayloadSettings { ThresholdBytes = 100 } };
        GossipProbe probe = new(0, settings, applicationAge: TimeSpan.FromSeconds(4));
        probe.SetView(s_broadcast, 0, 1, 2);
        return probe;
    }

    private static GossipAges Ages(double seconds, ulong sequence = 1) =>
        new("g", GossipProbe.IdOf(1), [new RumorAge(sequence, TimeSpan.FromSeconds(seconds))]);
}
