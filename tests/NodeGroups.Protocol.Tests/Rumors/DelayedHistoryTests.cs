using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>A node takes an origin's first three rumors for history. The origin leaves, and the requests for the
/// rumors get no answer for a long time.</summary>
internal sealed class DelayedHistoryTests
{
    private const int Holder = 1;
    private const int Origin = 2;

    [Test]
    public void History_that_holds_nothing_up_should_be_delivered_when_it_arrives([Values] bool isMerge)
    {
        GossipProbe probe = StartWithOffer(isMerge);
        LeaveAndWait(probe, until: 15);

        for (ulong sequence = 1; sequence <= 3; sequence++)
        {
            probe.Receive(Holder, GossipProbe.Rumor(Origin, sequence), seconds: 15);
        }

        Assert.That(probe.Delivered.Select(static rumor => rumor.Sequence), Is.EqualTo(new ulong[] { 1, 2, 3 }));
        Assert.That(probe.Losses, Is.Empty);
    }

    [TestCase(true, ExpectedResult = 3)]
    [TestCase(false, ExpectedResult = 0)]
    public long History_that_never_arrives_should_count_as_lost_if_its_origin_joined_later(bool isMerge)
    {
        GossipProbe probe = StartWithOffer(isMerge);

        LeaveAndWait(probe, until: 80);

        return probe.Losses.Sum(static loss => loss.Count);
    }

    /// <summary>The application is 8 seconds old when the third rumor arrives.</summary>
    [TestCase(2, ExpectedResult = 2)]
    [TestCase(20, ExpectedResult = 0)]
    public long History_that_holds_up_a_rumor_should_count_as_lost_unless_it_is_older_than_the_application(int age)
    {
        GossipProbe probe = StartWithOffer(isMerge: true);
        RumorAge stated = new(3, TimeSpan.FromSeconds(age));
        probe.Receive(Holder, new GossipAges("g", GossipProbe.IdOf(Origin), [stated]), seconds: 8);
        probe.Receive(Holder, GossipProbe.Rumor(Origin, 3), seconds: 8);

        LeaveAndWait(probe, until: 25);

        Assert.That(probe.Delivered.Single().Sequence, Is.EqualTo(3));
        return probe.Losses.Sum(static loss => loss.Count);
    }

    /// <summary>If the node has had the floors before, two joins in a group of three look like a merge. Otherwise it is
    /// still joining.</summary>
    private static GossipProbe StartWithOffer(bool isMerge)
    {
        GossipProbe probe = new(0, applicationAge: TimeSpan.Zero);
        probe.SetView(GroupGossipOptions.Default, 0);
        probe.Engine.OnIntroduced(GossipProbe.At(0));
        Join(probe, seconds: 1, 0, Holder);
        if (isMerge)
        {
            probe.Receive(Holder, new Watermarks("g", true, []) { Members = 2 }, seconds: 1);
        }

        Join(probe, seconds: 7, 0, Holder, Origin);
        DigestEntry offer = new(GossipProbe.IdOf(Origin), 1, 3, []);
        probe.Receive(Holder, new GossipDigest("g", WantsReply: false, [offer]), seconds: 8);
        return probe;
    }

    /// <summary>Sets a view whose last node has just joined.</summary>
    private static void Join(GossipProbe probe, double seconds, params int[] nodes)
    {
        GroupView view = GossipProbe.View("g", (ulong)nodes.Length, nodes).Current;
        Member joined = view.Members.Single(member => member.Id == GossipProbe.IdOf(nodes[^1]));
        probe.ClusterMembers.Add(joined.Id);
        GroupViewChange change = new(view, [joined], [], []);
        probe.Engine.SetView(change, GroupGossipOptions.Default, GossipProbe.At(seconds));
    }

    private static void LeaveAndWait(GossipProbe probe, double until)
    {
        probe.SetViewAt(9, GroupGossipOptions.Default, 0, Holder);
        for (double seconds = 9; seconds < until; seconds += 0.25)
        {
            probe.Engine.Advance(GossipProbe.At(seconds));
        }
    }
}
