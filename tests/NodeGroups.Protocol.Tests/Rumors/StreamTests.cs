using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Runs and receipts at node 0. Node 1 knows them, node 2 is of version 0.1.</summary>
public sealed class StreamTests
{
    private const int Retained = 1024;

    private static readonly GroupGossipOptions s_broadcast = new(GossipStrategies.Broadcast, Fanout.Constant(3));

    [Test]
    public void Only_a_member_that_knows_runs_should_get_them()
    {
        GossipProbe probe = Start(runBytes: 4096, 0, 1, 2);

        Publish(probe, 5);
        probe.Engine.Outbox.Flush();

        Assert.That(SentTo(probe, 1).Cast<RumorRun>().Single().Count, Is.EqualTo(5));
        Assert.That(SentTo(probe, 2), Has.Exactly(5).TypeOf<RumorMessage>().And.None.TypeOf<RumorRun>());
    }

    [Test]
    public void First_payload_should_be_followed_by_one_query()
    {
        GossipProbe probe = Start(runBytes: 4096, 0, 1, 2);

        probe.Publish(seconds: 1);
        probe.Publish(seconds: 2);
        probe.Engine.Outbox.Flush();

        Assert.That(
            SentTo(probe, 2).Select(static message => message.GetType()),
            Is.EqualTo([typeof(RumorMessage), typeof(ReceiptRequest), typeof(RumorMessage)]));
    }

    [Test]
    public void Run_should_deliver_only_its_new_rumors()
    {
        GossipProbe probe = Start(runBytes: 0, 0, 1);
        probe.Receive(1, GossipProbe.Rumor(1, 2) with { Payload = new byte[] { 20 } });

        probe.Receive(1, new RumorRun(GossipProbe.Rumor(1, 1), 3, new byte[] { 1, 0, 10, 1, 0, 20, 1, 0, 30 }));

        Assert.That(
            string.Join(' ', probe.Delivered.Select(static one => $"{one.Sequence}={one.Payload.Span[0]}")),
            Is.EqualTo("1=10 2=20 3=30"));
    }

    [Test]
    public void Receipt_should_wait_for_the_gaps_in_its_range_alone()
    {
        GossipProbe probe = Start(runBytes: 0, 0, 1);
        probe.Receive(1, new ReceiptRequest("g", After: 10, Last: 12, Confirmed: 0));
        probe.Receive(1, GossipProbe.Rumor(1, 12));
        Assert.That(probe.SentOf<Receipt>(), Is.Empty);

        probe.Receive(1, GossipProbe.Rumor(1, 11));

        Assert.That(probe.SentOf<Receipt>().Single().Last, Is.EqualTo(12));
    }

    [Test]
    public void Confirmed_rumors_should_make_room_at_once()
    {
        GossipProbe probe = Start(runBytes: 0, 0, 1);
        Publish(probe, Retained + 500);
        Assert.That(probe.Names, Has.Count.EqualTo(Retained));

        probe.Receive(1, new Receipt("g", Retained));

        Assert.That(probe.Names, Has.Count.EqualTo(Retained + 500));
    }

    [TestCase(0, false, 0.2)]
    [TestCase(4096, false, 0.2)]
    [TestCase(4096, true, 5)]
    public void Silent_member_should_be_left_behind(int runBytes, bool isPatient, double seconds)
    {
        GossipProbe probe = Start(runBytes, 0, 1, 2);
        probe.Engine.Configure("g", s_broadcast with { AwaitsSilentMembers = isPatient }, GossipProbe.At(0));
        Publish(probe, Retained + 1);

        RunUntil(probe, seconds, confirming: 2);
        Assert.That(probe.Names, Has.Count.LessThanOrEqualTo(Retained));

        RunUntil(probe, seconds + 0.15, confirming: 2);
        Assert.That(probe.Names, Has.Count.EqualTo(Retained + 1));
    }

    [Test]
    public void Publisher_that_no_member_answers_should_wait_at_half_of_its_retention_until_a_receipt()
    {
        GossipProbe probe = Start(runBytes: 4096, 0, 1);
        Publish(probe, Retained);

        RunUntil(probe, 0.35);
        Assert.That(probe.Names, Has.Count.EqualTo(Retained / 2), "a lighter publisher has not waited");
        RunUntil(probe, 10);
        Assert.That(probe.Names, Has.Count.EqualTo(Retained / 2));

        probe.Receive(1, new Receipt("g", Retained / 2), seconds: 10);
        RunUntil(probe, 10.5);
        Assert.That(probe.Names, Has.Count.EqualTo(Retained));
    }

    [Test]
    public void Publisher_that_no_member_answers_should_repeat_its_request_until_the_rumors_expire()
    {
        GossipProbe probe = Start(runBytes: 4096, 0, 1);
        Publish(probe, Retained);
        RunUntil(probe, 57.9);
        probe.Engine.Outbox.Flush();
        probe.Sent.Clear();

        RunUntil(probe, 59.9);
        probe.Engine.Outbox.Flush();
        Assert.That(probe.SentOf<ReceiptRequest>().Count(), Is.InRange(1, 3));
        Assert.That(probe.Names, Has.Count.EqualTo(Retained / 2));

        RunUntil(probe, 61);
        Assert.That(probe.Names, Has.Count.EqualTo(Retained));
    }

    [Test]
    public void Publisher_should_not_wait_for_a_copy_among_members_that_send_no_receipts([Values] bool hadNewerMember)
    {
        GossipProbe probe = Start(runBytes: 4096, hadNewerMember ? [0, 1, 2, 3] : [0, 2, 3]);
        Publish(probe, 2 * Retained);
        probe.SetView(s_broadcast, 0, 2, 3);

        RunUntil(probe, 1);

        Assert.That(probe.Names, Has.Count.EqualTo(2 * Retained));
    }

    [Test]
    public void Publisher_should_wait_for_thirty_seconds_if_most_members_are_late()
    {
        GossipProbe probe = Start(runBytes: 4096, 0, 1, 2, 3);
        probe.Receive(2, new Receipt("g", 0));
        probe.Receive(3, new Receipt("g", 0));
        Publish(probe, Retained / 2);

        RunUntil(probe, 29.9);
        Assert.That(probe.Names, Has.Count.EqualTo(8));

        RunUntil(probe, 31);
        Assert.That(probe.Names, Has.Count.EqualTo(Retained / 2));
    }

    [TestCase(0.15, 1.4)]
    [TestCase(0.25, 0.7)]
    public void Window_should_follow_the_delay_of_receipts(double seconds, double factor)
    {
        NodeGroups.Gossip.SendWindow window = new(smallest: 0.001);
        window.Restart(members: 10, used: 0, default);
        window.OnConfirmed(TimeSpan.FromMilliseconds(10), ceiling: 1, default);
        double before = window.Size;

        window.OnConfirmed(TimeSpan.FromSeconds(seconds), ceiling: 1, default);

        Assert.That(window.Size / before, Is.EqualTo(factor).Within(1e-9));
    }

    [TestCase(4, true)]
    [TestCase(6, false)]
    public void Window_that_was_filled_should_outlast_a_short_pause(int seconds, bool isKept)
    {
        NodeGroups.Gossip.SendWindow window = new(smallest: 0.001);
        window.Restart(members: 10, used: 0, default);
        double first = window.Size;
        window.OnConfirmed(TimeSpan.FromMilliseconds(10), ceiling: 1, default);
        double grown = window.Size;
        window.OnFilled(default);

        window.Restart(members: 10, used: 0, MonotonicTime.FromOrigin(TimeSpan.FromSeconds(seconds)));

        Assert.That(window.Size, Is.EqualTo(isKept ? grown : first));
    }

    [Test]
    public void Repeated_request_should_be_answered_with_the_number_reached()
    {
        GossipProbe probe = Start(runBytes: 0, 0, 1);
        probe.Receive(1, GossipProbe.Rumor(1, 1));
        probe.Receive(1, new ReceiptRequest("g", After: 0, Last: 8, Confirmed: 0));
        Assert.That(probe.SentOf<Receipt>(), Is.Empty);

        probe.Receive(1, new ReceiptRequest("g", After: 0, Last: 8, Confirmed: 0));

        Assert.That(probe.SentOf<Receipt>().Single().Last, Is.EqualTo(1));
    }

    [Test]
    public void Origin_should_keep_unconfirmed_rumors_while_others_displace_everything()
    {
        GossipProbe probe = Start(runBytes: 0, 0, 1, 2);
        Publish(probe, 100);
        for (ulong sequence = 1; sequence <= 2 * Retained; sequence++)
        {
            probe.Receive(2, GossipProbe.Rumor(2, sequence));
        }

        probe.Sent.Clear();
        probe.Receive(1, new GossipPull("g", probe.Id, [1]));

        Assert.That(probe.SentOf<RumorMessage>().Single().Id, Is.EqualTo(new RumorId("g", probe.Id, 1)));
    }

    [TestCase(true, ExpectedResult = 1)]
    [TestCase(false, ExpectedResult = 0)]
    public int Origin_should_keep_rumors_for_a_member_whose_first_receipt_is_late_while_it_hears_it(bool isHeard)
    {
        GossipProbe probe = Start(runBytes: 4096, 0, 1, 2);
        Publish(probe, 100);
        for (int second = 10; second <= 120; second += 10)
        {
            RunUntil(probe, second, confirming: 1);
            if (isHeard)
            {
                probe.Engine.OnHeard(GossipProbe.IdOf(2), new Ping(1, []), GossipProbe.At(second));
            }
        }

        probe.Engine.Outbox.Flush();
        probe.Sent.Clear();
        probe.Receive(2, new GossipPull("g", probe.Id, [1]), seconds: 120);

        probe.Engine.Outbox.Flush();
        return probe.SentOf<RumorMessage>().Count();
    }

    [Test]
    public void Slow_stream_should_request_receipts_after_eight_rumors()
    {
        GossipProbe probe = Start(runBytes: 4096, 0, 1);
        for (int i = 0; i < 20; i++)
        {
            probe.Publish(seconds: i * 0.1);
        }

        probe.Engine.Outbox.Flush();
        Assert.That(probe.SentOf<ReceiptRequest>().Select(static request => request.Last), Is.EqualTo([8UL, 16UL]));
    }

    private static GossipProbe Start(int runBytes, params int[] members)
    {
        GossipProbe probe = new(0, new GossipSettings { RetainedRumorsLimit = Retained }, runBytes: runBytes);
        probe.SetView(s_broadcast, members);
        probe.Receive(1, new Receipt("g", 0));
        return probe;
    }

    private static void Publish(GossipProbe probe, int count)
    {
        for (int i = 0; i < count; i++)
        {
            probe.Publish();
        }
    }

    private static void RunUntil(GossipProbe probe, double seconds)
    {
        while (probe.Engine.NextDeadline <= GossipProbe.At(seconds))
        {
            probe.Engine.Advance(probe.Engine.NextDeadline);
        }
    }

    /// <summary>Lets time pass, while one member confirms each rumor at once.</summary>
    private static void RunUntil(GossipProbe probe, double seconds, int confirming)
    {
        while (probe.Engine.NextDeadline is var now && now <= GossipProbe.At(seconds))
        {
            probe.Engine.Advance(now);
            for (int confirmed = 0; confirmed < probe.Names.Count;)
            {
                confirmed = probe.Names.Count;
                probe.Engine.Receive(GossipProbe.PeerOf(confirming), new Receipt("g", (ulong)confirmed), now);
            }
        }
    }

    private static ProtocolMessage[] SentTo(GossipProbe probe, int member) =>
        [.. probe.Sent.Where(one => one.To.Id == GossipProbe.IdOf(member)).Select(static one => one.Message)];
}
