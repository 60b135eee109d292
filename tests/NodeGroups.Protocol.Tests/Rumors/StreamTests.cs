using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Runs and receipts at node 0. Node 1 knows them, node 2 is of version 0.1.</summary>
public sealed class StreamTests
{
    private const int Retained = 1024;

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
            Is.EqualTo("2=20 1=10 3=30"));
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

    [TestCase(0, Retained)]
    [TestCase(4096, Retained / 8)]
    public void Silent_member_should_hold_a_stream_for_a_second(int runBytes, int published)
    {
        GossipProbe probe = Start(runBytes, 0, 1);
        Publish(probe, 3 * Retained);

        RunUntil(probe, 0.9);
        Assert.That(probe.Names, Has.Count.EqualTo(published));

        RunUntil(probe, 1.5);
        Assert.That(probe.Names, Has.Count.EqualTo(3 * Retained));
    }

    [Test]
    public void Silent_member_should_hold_a_stream_longer_while_many_rumors_are_awaited()
    {
        GossipProbe probe = Start(runBytes: 0, 0, 1, 2);
        probe.Receive(2, new GossipDigest("g", false, [new DigestEntry(GossipProbe.IdOf(2), 1, 4000, [])]));
        Publish(probe, 3 * Retained);

        RunUntil(probe, 3);
        Assert.That(probe.Names, Has.Count.EqualTo(Retained));

        RunUntil(probe, 6);
        Assert.That(probe.Names, Has.Count.EqualTo(3 * Retained));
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

    [Test]
    public void Slow_stream_should_request_no_receipts()
    {
        GossipProbe probe = Start(runBytes: 0, 0, 1);
        for (int i = 0; i < 2 * Retained; i++)
        {
            probe.Publish(seconds: i * 0.01);
        }

        Assert.That(probe.SentOf<ReceiptRequest>(), Is.Empty);
    }

    private static GossipProbe Start(int runBytes, params int[] members)
    {
        GossipProbe probe = new(0, new GossipSettings { RetainedRumorsLimit = Retained }, runBytes: runBytes);
        probe.SetView(new GroupGossipOptions(GossipStrategies.Broadcast, Fanout.Constant(3)), members);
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

    private static ProtocolMessage[] SentTo(GossipProbe probe, int member) =>
        [.. probe.Sent.Where(one => one.To.Id == GossipProbe.IdOf(member)).Select(static one => one.Message)];
}
