using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>What the options of the strategies change, with values other than their defaults.</summary>
public sealed class StrategyOptionTests
{
    private static readonly TimeSpan Round = TimeSpan.FromMilliseconds(70);
    private static readonly Fanout Two = Fanout.Constant(2);

    [Test]
    public void Push_forever_should_send_to_its_fanout_in_each_round_of_its_hot_time()
    {
        GossipProbe probe = Create(GossipStrategies.PushForever(
            new PushForeverOptions { Fanout = Two, RoundInterval = Round, HotTime = 2.5 * Round }));

        probe.Publish();

        Assert.That(probe.Run(1).TimesOf<RumorMessage>(), Is.EqualTo(new[] { 0, 0, 70, 70, 140, 140 }));
    }

    [Test]
    public void Push_pull_should_push_to_its_fanout_and_compare_in_each_of_its_rounds()
    {
        GossipProbe probe = Create(
            GossipStrategies.PushPull(new PushPullOptions { Fanout = Two, RoundInterval = Round, Rounds = 5 }));

        probe.Publish();

        List<(double, ProtocolMessage)> sent = probe.Run(1);
        Assert.That(sent.TimesOf<RumorMessage>(), Is.EqualTo(new[] { 0, 0 }));
        Assert.That(sent.TimesOf<GossipDigest>(), Is.EqualTo(new[] { 70, 140, 210, 280, 350 }));
    }

    [Test]
    public void Anti_entropy_should_compare_with_its_fanout_in_each_round()
    {
        GossipProbe probe = Create(
            GossipStrategies.AntiEntropy(new AntiEntropyOptions { Fanout = Two, RoundInterval = Round }));

        probe.Publish();

        Assert.That(probe.Run(0.15).TimesOf<GossipDigest>(), Is.EqualTo(new[] { 70, 70, 140, 140 }));
    }

    [Test]
    public void Blind_rumor_mongering_should_send_to_its_fanout_in_each_round_until_it_has_k_contacts()
    {
        GossipProbe probe = Create(GossipStrategies.RumorMongering(
            new RumorMongeringOptions { Fanout = Two, RoundInterval = Round, K = 5, UsesFeedback = false }));

        probe.Publish();

        Assert.That(probe.Run(1).TimesOf<RumorMessage>(), Is.EqualTo(new[] { 0, 0, 70, 70, 140 }));
    }

    [TestCase(1, 2, 2)]
    [TestCase(6, 7, 12)]
    public void Plumtree_should_start_with_two_neighbours_on_each_of_its_rings(int rings, int least, int most)
    {
        GossipProbe probe = Create(GossipStrategies.Plumtree(new PlumtreeOptions { Rings = rings }));

        probe.Publish();

        Assert.That(probe.SentOf<RumorMessage>().Count(), Is.InRange(least, most), "rings may share a neighbour");
    }

    [TestCase(0)]
    [TestCase(1)]
    [TestCase(6)]
    public void Tree_should_announce_a_rumor_once_on_each_of_its_rings(int rings)
    {
        GossipStrategy tree = GossipStrategies.Tree(new TreeOptions { AnnouncementRings = rings });
        GossipSettings settings = new() { FirstRepairDelay = TimeSpan.FromSeconds(30) };

        (_, double controls) = new GossipSwarm(60, tree, 0, 1, settings: settings).Measure(5, 1, i => i);

        Assert.That(controls, Is.EqualTo(rings).Within(0.9));
    }

    /// <summary>The latency alone would give a delay between those of the cases.</summary>
    [TestCase("tree", 800, 2000, 800)]
    [TestCase("tree", 1, 4, 4)]
    [TestCase("plumtree", 800, 2000, 800)]
    [TestCase("plumtree", 1, 4, 4)]
    public void Announced_rumor_should_be_requested_between_the_shortest_and_the_longest_delay(
        string name, int shortest, int longest, int expected)
    {
        (TimeSpan minimum, TimeSpan maximum) =
            (TimeSpan.FromMilliseconds(shortest), TimeSpan.FromMilliseconds(longest));
        GossipProbe probe = Create(name == "tree"
            ? GossipStrategies.Tree(new TreeOptions { MinimumRequestDelay = minimum, MaximumRequestDelay = maximum })
            : GossipStrategies.Plumtree(
                new PlumtreeOptions { MinimumGraftDelay = minimum, MaximumGraftDelay = maximum }));
        probe.Counters.Network.RecordAnswer(TimeSpan.FromMilliseconds(40));

        probe.Receive(2, new GossipControl("g", GossipMessageKind.Announce, GossipProbe.IdOf(1), 1, 9, 0));

        Assert.That(probe.Run(2).TimesOf<GossipControl>()[0], Is.InRange(expected, 1.5 * expected), "with jitter");
    }

    /// <summary>Returns one of 60 members, whose repair starts too late to send anything.</summary>
    private static GossipProbe Create(GossipStrategy strategy)
    {
        TimeSpan late = TimeSpan.FromSeconds(30);
        GossipProbe probe = new(0, new() { FirstRepairDelay = late, RepairInterval = late, MinimumPullDelay = late });
        probe.SetView(new GroupGossipOptions(strategy, Fanout.Constant(4)), [.. Enumerable.Range(0, 60)]);
        probe.Receive(1, new Watermarks("g", IsComplete: true, []));
        return probe;
    }
}
