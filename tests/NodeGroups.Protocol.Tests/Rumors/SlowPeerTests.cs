using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>What node 0 does beside members that membership takes for slow.</summary>
public sealed class SlowPeerTests
{
    private const int Retained = 4096;

    private static readonly GroupGossipOptions s_broadcast = new(GossipStrategies.Broadcast, Fanout.Constant(3));

    [TestCase(false, 1.0)]
    [TestCase(true, 20.0)]
    public void Lagging_member_should_hold_the_publisher_after_a_third_of_the_retention_if_it_is_slow(
        bool isSlow, double seconds)
    {
        GossipProbe probe = Start(members: 4, isSlow ? [3] : []);

        Assert.That(PublishUntilHeld(probe, perTick: 1, prompt: [1, 2], stuck: [3]), Is.InRange(seconds, seconds + 1));
    }

    [Test]
    public void Slow_member_should_hold_the_publisher_before_the_retention_is_full()
    {
        GossipProbe probe = Start(members: 4, 3);

        PublishUntilHeld(probe, perTick: 16, prompt: [1, 2], stuck: [3]);

        Assert.That(probe.Names, Has.Count.InRange(Retained / 2, Retained - 1));
    }

    [Test]
    public void Window_should_not_wait_for_slow_members_that_are_most_of_the_others()
    {
        GossipProbe probe = Start(members: 4, 2, 3);

        Assert.That(PublishUntilHeld(probe, perTick: 1, prompt: [1], stuck: [2, 3]), Is.AtLeast(20));
    }

    [Test]
    public void Late_publisher_should_not_leave_its_only_peer_behind([Values] bool isLate)
    {
        GossipProbe probe = Start(members: 2);
        probe.IsLate = isLate;
        for (int i = 0; i < Retained / 4; i++)
        {
            probe.Publish();
        }

        AdvanceTo(probe, 2);

        Assert.That(probe.Names.Count < Retained / 4, Is.EqualTo(isLate));
    }

    [Test]
    public void Slow_holder_should_get_the_last_request()
    {
        GossipProbe probe = Start(members: 4, 3);
        probe.Receive(2, GossipProbe.Rumor(1, 1));
        probe.Receive(3, GossipProbe.Rumor(1, 3));

        for (int milliseconds = 10; milliseconds <= 500; milliseconds += 10)
        {
            int before = probe.Sent.Count;
            AdvanceTo(probe, milliseconds / 1000.0);
            probe.ReplyToQueries(before, milliseconds / 1000.0);
        }

        Assert.That(
            probe.Sent.Where(static one => one.Message is GossipPull).Select(static one => one.To).Take(2),
            Is.EqualTo([GossipProbe.PeerOf(1), GossipProbe.PeerOf(3)]));
    }

    [Test]
    public void Round_with_a_slow_partner_should_include_a_prompt_one()
    {
        GossipProbe probe = Start(members: 3, 2);
        probe.Receive(1, GossipProbe.Rumor(1, 1));
        List<NodeId[]> rounds = [];
        while (probe.Engine.NextDeadline <= GossipProbe.At(60))
        {
            probe.Sent.Clear();
            probe.Engine.Advance(probe.Engine.NextDeadline);
            probe.Engine.Outbox.Flush();
            rounds.Add([.. probe.Sent.Where(one => one.Message is GossipDigest).Select(one => one.To.Id)]);
        }

        Assert.That(
            rounds.Where(static round => round.Contains(GossipProbe.IdOf(2))),
            Is.Not.Empty.And.All.Contain(GossipProbe.IdOf(1)));
    }

    [Test]
    public void Parent_should_forward_in_place_of_a_slow_child()
    {
        NodeId[] children = Publish();

        Assert.That(children, Has.Length.EqualTo(4));
        Assert.That(Publish(slow: children[0]), Is.Unique.And.SupersetOf(children).And.Length.EqualTo(8));

        static NodeId[] Publish(params NodeId[] slow)
        {
            GossipProbe probe = new(0);
            probe.SetView(s_broadcast with { Strategy = GossipStrategies.Tree() }, [.. Enumerable.Range(0, 21)]);
            probe.Slow.UnionWith(slow);
            probe.Publish();
            return [.. probe.Sent.Where(static one => one.Message is RumorMessage).Select(static one => one.To.Id)];
        }
    }

    private static GossipProbe Start(int members, params int[] slow)
    {
        GossipProbe probe = new(0, new GossipSettings { RetainedRumorsLimit = Retained }, runBytes: 4096);
        probe.SetView(s_broadcast, [.. Enumerable.Range(0, members)]);
        probe.Slow.UnionWith(slow.Select(GossipProbe.IdOf));
        for (int member = 1; member < members; member++)
        {
            probe.Receive(member, new Receipt("g", 0));
        }

        return probe;
    }

    /// <summary>Publishes every 50 ms, and returns the second at which a publication has to wait.</summary>
    /// <param name="probe">The publisher.</param>
    /// <param name="perTick">The number of rumors each time.</param>
    /// <param name="prompt">The members that confirm each rumor at once.</param>
    /// <param name="stuck">The members whose receipts confirm only the first rumor.</param>
    private static double PublishUntilHeld(GossipProbe probe, int perTick, int[] prompt, int[] stuck)
    {
        for (int published = 0; published < 10 * Retained; published++)
        {
            double now = 0.05 * (published / perTick);
            AdvanceTo(probe, now);
            probe.Publish(now);
            if (probe.Names.Count == published)
            {
                return now;
            }

            Array.ForEach(prompt, member => probe.Receive(member, new Receipt("g", (ulong)probe.Names.Count), now));
            Array.ForEach(stuck, member => probe.Receive(member, new Receipt("g", 1), now));
        }

        return double.PositiveInfinity;
    }

    private static void AdvanceTo(GossipProbe probe, double seconds)
    {
        while (probe.Engine.NextDeadline <= GossipProbe.At(seconds))
        {
            probe.Engine.Advance(probe.Engine.NextDeadline);
        }

        probe.Engine.Outbox.Flush();
    }
}
