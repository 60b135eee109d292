using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>
/// Each way by which a link of the tree becomes lazy, and each by which it becomes eager again: without the latter,
/// members would get payloads only on request, and more of them with time.
/// </summary>
public sealed class PlumtreeLinkTests
{
    private static readonly int[] All = [1, 2, 3];
    private static readonly int[] AllButTwo = [1, 3];

    [Test]
    public void Graft_should_undo_a_prune()
    {
        GossipProbe probe = Start();
        Assert.That(FindEager(probe, 10), Is.EqualTo(All));
        probe.Receive(2, Control(GossipMessageKind.Prune, 0, 1), 11);
        Assert.That(FindEager(probe, 20), Is.EqualTo(AllButTwo));
        Assert.That(probe.SentOf<GossipControl>().Single().Kind, Is.EqualTo(GossipMessageKind.Announce));
        probe.Receive(2, Control(GossipMessageKind.Graft, 0, 2), 21);
        Assert.That(probe.SentOf<RumorMessage>().Count(), Is.EqualTo(3), "what was asked for");
        Assert.That(FindEager(probe, 30), Is.EqualTo(All));
    }

    [Test]
    public void First_copy_should_mend_a_link_that_a_second_copy_had_cut()
    {
        GossipProbe probe = Start();
        CutByDuplicate(probe);
        probe.Receive(2, GossipProbe.Rumor(1, 2), 30);
        Assert.That(FindEager(probe, 40), Is.EqualTo(All));
    }

    [Test]
    public void Announcer_that_receives_a_request_should_send_payloads_from_then_on()
    {
        GossipProbe probe = Start();
        CutByDuplicate(probe);
        probe.Receive(2, Control(GossipMessageKind.Announce, 1, 2), 30);
        Advance(probe, 33);
        Assert.That(
            probe.Sent.Where(sent => sent.Message is GossipControl { Kind: GossipMessageKind.Graft })
                .Select(sent => sent.To.Id).Distinct(),
            Is.EqualTo(new[] { GossipProbe.IdOf(2) }));
        Assert.That(FindEager(probe, 40), Is.EqualTo(All));
    }

    [Test]
    public void Copy_that_repair_has_overtaken_should_mend_its_link_and_be_forwarded()
    {
        GossipProbe probe = Start();
        CutByDuplicate(probe);
        probe.Receive(3, new GossipDigest("g", false, [new DigestEntry(GossipProbe.IdOf(1), 2, 2, [])]), 30);
        probe.Engine.Advance(GossipProbe.At(31));
        Assert.That(probe.Sent.Single(sent => sent.Message is GossipPull).To.Id, Is.EqualTo(GossipProbe.IdOf(3)));
        probe.Receive(3, GossipProbe.Rumor(1, 2), 31);
        Assert.That(probe.Counters.RumorsRepaired, Is.EqualTo(1));
        probe.Sent.Clear();
        probe.Receive(2, GossipProbe.Rumor(1, 2), 31.1);
        Assert.That(probe.SentOf<RumorMessage>(), Is.Not.Empty);
        Assert.That(FindEager(probe, 40), Is.EqualTo(All));
    }

    [Test]
    public void First_copies_of_a_fast_stream_over_a_lazy_link_should_make_it_eager_on_both_sides()
    {
        GossipProbe probe = Start();
        CutByDuplicate(probe);
        ulong asked = Stream(probe, from: 2, 30);
        Assert.That(asked, Is.InRange(2, 1000), "only a selected one changes links");
        Assert.That(FindEager(probe, 32), Is.EqualTo(All));
    }

    [Test]
    public void Missing_rumors_of_a_fast_stream_should_make_one_link_eager_at_a_time()
    {
        GossipProbe probe = Start();
        probe.Counters.Network.RecordAnswer(TimeSpan.FromMilliseconds(1));
        Stream(probe, from: 1, 30);
        for (ulong s = 1001; s <= 1020; s++)
        {
            probe.Receive(2, Control(GossipMessageKind.Announce, 1, s), 31.001);
        }

        Advance(probe, 31.016);
        GossipMessageKind[] asked = [.. probe.SentOf<GossipControl>().Select(static control => control.Kind)];
        Assert.That(asked[0], Is.EqualTo(GossipMessageKind.Graft));
        Assert.That(asked.Count(static kind => kind == GossipMessageKind.Request), Is.AtLeast(15), "for the others");
    }

    [Test]
    public void Members_that_come_should_get_payloads_and_those_that_stay_keep_their_links()
    {
        GossipProbe probe = Start();
        CutByDuplicate(probe);
        probe.SetViewAt(30, Options(), 0, 2, 3, 4);
        Assert.That(FindEager(probe, 40), Is.EqualTo(new[] { 3, 4 }));
        probe.SetViewAt(50, Options(), 0, 3, 4);
        Assert.That(FindEager(probe, 55), Is.EqualTo(new[] { 3, 4 }));
        probe.SetViewAt(60, Options(), 0, 2, 3, 4);
        Assert.That(FindEager(probe, 70), Is.EqualTo(new[] { 2, 3, 4 }), "who was away begins anew");
    }

    private static GossipProbe Start()
    {
        GossipProbe probe = new(0);
        probe.SetView(Options(), 0, 1, 2, 3);
        return probe;
    }

    private static GroupGossipOptions Options() => new(GossipStrategies.Plumtree(), Fanout.Constant(3));

    private static void CutByDuplicate(GossipProbe probe)
    {
        probe.Receive(1, GossipProbe.Rumor(1, 1), 10);
        probe.Receive(2, GossipProbe.Rumor(1, 1), 10.01);
        Assert.That(
            probe.Sent.Single(sent => sent.Message is GossipControl { Kind: GossipMessageKind.Prune }).To.Id,
            Is.EqualTo(GossipProbe.IdOf(2)));
        Assert.That(FindEager(probe, 20), Is.EqualTo(AllButTwo));
    }

    /// <summary>Publishes a rumor, and gets to whom its payload goes unasked.</summary>
    private static int[] FindEager(GossipProbe probe, double seconds)
    {
        probe.Sent.Clear();
        probe.Publish(seconds);
        return [.. probe.Sent.Where(sent => sent.Message is RumorMessage)
            .Select(sent => sent.To.Address.Port - GossipProbe.PeerOf(0).Address.Port).Order()];
    }

    /// <summary>Sends a thousand rumors within a second.</summary>
    /// <returns>The number after which the node asked for further payloads; 0 if it did not.</returns>
    private static ulong Stream(GossipProbe probe, int from, double seconds)
    {
        ulong asked = 0;
        for (ulong s = 2; s <= 1000; s++)
        {
            probe.Receive(from, GossipProbe.Rumor(1, s), seconds + (s / 1000.0));
            bool asks = probe.SentOf<GossipControl>().Any(
                static control => control is { Kind: GossipMessageKind.Graft, Sequence: 0 });
            asked = asked == 0 && asks ? s : asked;
            probe.Sent.Clear();
        }

        return asked;
    }

    private static GossipControl Control(GossipMessageKind kind, int origin, ulong sequence) =>
        new("g", kind, GossipProbe.IdOf(origin), sequence, 1, 0);

    private static void Advance(GossipProbe probe, double seconds)
    {
        while (probe.Engine.NextDeadline <= GossipProbe.At(seconds))
        {
            probe.Engine.Advance(probe.Engine.NextDeadline);
        }
    }
}
