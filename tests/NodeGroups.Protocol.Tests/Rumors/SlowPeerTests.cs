using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>What node 0 does beside members that membership takes for slow.</summary>
public sealed class SlowPeerTests
{
    private const int Retained = 4096;

    private static readonly GroupGossipOptions s_broadcast = new(GossipStrategies.Broadcast, Fanout.Constant(3));

    [Test]
    public void Single_lagging_far_member_should_hold_the_publisher_when_its_grace_is_used([Values] bool isSlow)
    {
        GossipProbe probe = Start(members: 4, isSlow ? [3] : []);
        probe.Distance = TimeSpan.FromMilliseconds(30);

        PublishUntilHeld(probe, perTick: 1, prompt: [1, 2], stuck: [3], bytes: 4096);

        Assert.That(probe.Names.Count * 4, Is.InRange(380, 400), "KiB");
    }

    [Test]
    public void Slow_member_should_hold_the_publisher_before_the_retention_is_full()
    {
        GossipProbe probe = Start(members: 4, 3);

        PublishUntilHeld(probe, perTick: 16, prompt: [1, 2], stuck: [3]);

        Assert.That(probe.Names, Has.Count.InRange(Retained / 2, Retained - 1));
    }

    [TestCase(4, 8, 32, Description = "They set the pace at once.")]
    [TestCase(40, 188, 210, Description = "They share the grace of one.")]
    public void Two_lagging_far_members_should_hold_the_publisher_sooner(int members, int leastKiB, int mostKiB)
    {
        GossipProbe probe = Start(members);
        probe.Distance = TimeSpan.FromMilliseconds(30);

        PublishUntilHeld(probe, perTick: 1, prompt: [.. Enumerable.Range(3, members - 3)], stuck: [1, 2], bytes: 4096);

        Assert.That(probe.Names.Count * 4, Is.InRange(leastKiB, mostKiB));
    }

    [Test]
    public void Two_stalled_members_should_hold_the_publisher_only_when_its_share_of_the_retention_is_used()
    {
        GossipProbe probe = Start(members: 4);

        PublishUntilHeld(probe, perTick: 16, prompt: [3], stuck: [1, 2], bytes: 100);

        Assert.That(probe.Names, Has.Count.InRange(Retained / 2, Retained - 1));
    }

    [Test]
    public void Several_members_that_all_stand_still_should_hold_the_publisher_at_once()
    {
        GossipProbe probe = Start(members: 4);

        PublishUntilHeld(probe, perTick: 1, prompt: [], stuck: [1, 2, 3], bytes: 4096);

        Assert.That(probe.Names.Count * 4, Is.LessThanOrEqualTo(32), "KiB");
    }

    [Test]
    public void Late_publisher_should_not_continue_beside_a_quiet_peer([Values] bool isLate)
    {
        const int Count = 50;
        GossipProbe probe = Start(members: 2);
        probe.Publish(bytes: 4096);
        probe.Receive(1, new Receipt("g", 1));
        probe.IsLate = isLate;
        for (int i = 1; i < Count; i++)
        {
            probe.Publish(bytes: 4096);
        }

        AdvanceTo(probe, 2);

        Assert.That(probe.Names.Count < Count, Is.EqualTo(isLate));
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

    /// <summary>Publishes every 50 ms, until a publication has to wait.</summary>
    /// <param name="probe">The publisher.</param>
    /// <param name="perTick">The number of rumors each time.</param>
    /// <param name="prompt">The members that confirm each rumor at once.</param>
    /// <param name="stuck">The members whose receipts confirm only the first rumor.</param>
    /// <param name="bytes">The size of a rumor.</param>
    private static void PublishUntilHeld(GossipProbe probe, int perTick, int[] prompt, int[] stuck, int bytes = 3)
    {
        for (int published = 0; published < 10 * Retained; published++)
        {
            double now = 0.05 * (published / perTick);
            AdvanceTo(probe, now);
            probe.Publish(now, bytes);
            if (probe.Names.Count == published)
            {
                return;
            }

            Array.ForEach(prompt, member => probe.Receive(member, new Receipt("g", (ulong)probe.Names.Count), now));
            if (now >= probe.Distance.TotalSeconds)
            {
                Array.ForEach(stuck, member => probe.Receive(member, new Receipt("g", 1), now));
            }
        }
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
