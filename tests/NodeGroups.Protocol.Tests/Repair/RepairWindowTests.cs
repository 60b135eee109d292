using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Node 0 lacks rumors of node 1, which the other members have.</summary>
public sealed class RepairWindowTests
{
    private const int Missing = 1_000;

    private static readonly GroupGossipOptions s_options = new(GossipStrategies.Broadcast, Fanout.Constant(3));

    [Test]
    public void Silent_links_should_get_two_requests_however_many_members_offer_the_rumors()
    {
        GossipProbe probe = Start(offering: [2, 3, 4, 5]);

        AdvanceTo(probe, 50);

        Assert.That(CountRequested(probe), Is.EqualTo(2));
    }

    [Test]
    public void Holder_should_get_requests_again_soon_after_a_long_cut()
    {
        GossipProbe probe = Start(offering: [2]);
        AdvanceTo(probe, 40);
        probe.Sent.Clear();

        for (int tenths = 401; tenths <= 490; tenths++)
        {
            int before = probe.Sent.Count;
            AdvanceTo(probe, tenths / 10.0);
            probe.ReplyToQueries(before, tenths / 10.0);
        }

        Assert.That(CountRequested(probe), Is.Positive);
    }

    [TestCase(2, false, 20_000, true)]
    [TestCase(500, false, 20_000, false)]
    [TestCase(500, true, 20_000, true)]
    [TestCase(500, false, 64, true, Description = "Any link carries hundreds of these.")]
    public void Batches_should_grow_only_while_no_link_delays_the_answers(int roundTrip, bool isLate, int bytes, bool grows)
    {
        GossipProbe probe = Start(offering: [2], isLate);
        Queue<(int Due, Peer Holder, GossipPull Pull)> answers = [];

        for (int millisecond = 1; millisecond <= 20 * roundTrip; millisecond++)
        {
            MonotonicTime now = GossipProbe.At(millisecond / 1000.0);
            while (answers.TryPeek(out (int Due, Peer Holder, GossipPull Pull) next) && next.Due == millisecond)
            {
                foreach (ulong sequence in answers.Dequeue().Pull.Sequences)
                {
                    probe.Engine.Receive(next.Holder, GossipProbe.Rumor(1, sequence) with { Payload = new byte[bytes] }, now);
                }
            }

            probe.Sent.Clear();
            probe.Engine.Advance(now);
            probe.Engine.Outbox.Flush();
            foreach ((Peer to, ProtocolMessage message) in probe.Sent.Where(static one => one.Message is GossipPull))
            {
                answers.Enqueue((millisecond + roundTrip, to, (GossipPull)message));
            }
        }

        Assert.That(probe.Delivered.Count, grows ? Is.EqualTo(Missing) : Is.InRange(10, 40));
    }

    [TestCase(0.01, true)]
    [TestCase(0.3, false)]
    public void Third_holder_should_get_a_request_only_if_the_way_to_it_is_free(double delay, bool isFree)
    {
        GossipProbe probe = Start(offering: [2, 3, 4]);
        MonotonicTime now = MonotonicTime.Zero;
        while (!probe.Sent.Exists(IsTest))
        {
            now = probe.Engine.NextDeadline;
            probe.Engine.Advance(now);
            probe.Engine.Outbox.Flush();
        }

        (Peer third, ProtocolMessage message) = probe.Sent.Find(IsTest);
        GossipChunkPull query = (GossipChunkPull)message;
        double replied = (now - MonotonicTime.Zero).TotalSeconds + delay;
        AdvanceTo(probe, replied);
        probe.Engine.Receive(third, new GossipChunkDigest("g", query.Origin, query.Sequence, []), GossipProbe.At(replied));
        AdvanceTo(probe, 1);

        Assert.That(probe.Sent.Any(one => one.Message is GossipPull && one.To == third), Is.EqualTo(isFree));

        bool IsTest((Peer To, ProtocolMessage Message) sent) =>
            sent.Message is GossipChunkPull && !probe.Sent.Exists(one => one.Message is GossipPull && one.To == sent.To);
    }

    [Test]
    public void Way_that_has_become_free_should_get_the_next_request_also_if_timers_are_late([Values(1, 16, 70)] int timerStep)
    {
        GossipProbe probe = Start(offering: [2, 3, 4]);
        AdvanceTo(probe, 5);
        Peer[] owing = [.. FindRequested(probe)];
        probe.Sent.Clear();
        probe.Receive(5, Offer("g", last: 2), seconds: 5);

        for (int millisecond = 5_001; millisecond <= 6_500; millisecond += timerStep)
        {
            int before = probe.Sent.Count;
            probe.Engine.Advance(GossipProbe.At(millisecond / 1000.0));
            probe.Engine.Outbox.Flush();
            probe.Sent.RemoveAll(sent => sent.To != GossipProbe.PeerOf(5));
            probe.ReplyToQueries(before, millisecond / 1000.0);
        }

        Assert.That(owing, Has.Length.EqualTo(2));
        Assert.That(CountRequested(probe), Is.Positive);
    }

    [Test]
    public void Answers_that_are_owed_in_a_group_should_not_delay_others_after_a_leave([Values] bool isOwnLeave)
    {
        GossipProbe probe = Start(offering: [2, 3]);
        AdvanceTo(probe, 1);
        Assert.That(FindRequested(probe).Count(), Is.EqualTo(2));
        if (isOwnLeave)
        {
            probe.Engine.RemoveGroup("g", GossipProbe.At(1));
        }
        else
        {
            probe.SetViewAt(1, s_options, 0, 4, 5);
        }

        probe.Engine.SetView(GossipProbe.View("h", 1, 0, 1, 4), s_options, GossipProbe.At(1));
        probe.Receive(1, GossipProbe.Rumor(1, 1) with { Group = "h" }, seconds: 1);
        probe.Receive(4, Offer("h", last: 2), seconds: 1);
        AdvanceTo(probe, 2);

        Assert.That(probe.SentOf<GossipPull>().Select(static pull => pull.Group.Value), Has.Member("h"));
    }

    private static GossipProbe Start(int[] offering, bool isLate = false)
    {
        GossipProbe probe = new(0, runBytes: 4096) { IsLate = isLate };
        probe.SetView(s_options, [.. Enumerable.Range(0, 6)]);
        probe.Receive(1, GossipProbe.Rumor(1, 1));
        probe.Delivered.Clear();
        foreach (int member in offering)
        {
            probe.Receive(member, Offer("g", last: Missing + 1));
        }

        return probe;
    }

    private static GossipDigest Offer(GroupName group, ulong last) => new(group, WantsReply: false, [new(GossipProbe.IdOf(1), 1, last, [])]);

    private static IEnumerable<Peer> FindRequested(GossipProbe probe) =>
        probe.Sent.Where(static sent => sent.Message is GossipPull).Select(static sent => sent.To).Distinct();

    private static int CountRequested(GossipProbe probe) => probe.SentOf<GossipPull>().Sum(static pull => pull.Sequences.Count);

    private static void AdvanceTo(GossipProbe probe, double seconds)
    {
        while (probe.Engine.NextDeadline <= GossipProbe.At(seconds))
        {
            probe.Engine.Advance(probe.Engine.NextDeadline);
            probe.Engine.Outbox.Flush();
        }
    }
}
