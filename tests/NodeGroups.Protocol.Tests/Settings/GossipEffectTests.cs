using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>What <see cref="GossipSettings"/> change, with values other than their defaults.</summary>
public sealed class GossipEffectTests
{
    private static readonly GroupGossipOptions Push = new(GossipStrategies.Push(), Fanout.Constant(1));

    [TestCase(3)]
    [TestCase(50)]
    public void Slow_member_should_hold_publications_up_to_the_hold_limit(int seconds)
    {
        GossipProbe probe = Create(new() { HoldLimit = TimeSpan.FromSeconds(seconds) });
        GossipControl hold = new("g", GossipMessageKind.Hold, default, 0, 0, 1);
        probe.Receive(1, hold);
        Publish(probe, 0);

        double time = 0;
        while (probe.Names.Count == 0 && time < 100)
        {
            time += 0.5;
            probe.Receive(1, hold, time);
            probe.Engine.Advance(GossipProbe.At(time));
        }

        Assert.That(time, Is.InRange(seconds, seconds + 1.0));
    }

    [TestCase(0.02)]
    [TestCase(2)]
    public void Publication_should_wait_until_the_oldest_rumor_has_the_minimum_retention(double seconds)
    {
        GossipSettings settings = new() { RetainedRumorsLimit = 8, MinimumRetention = TimeSpan.FromSeconds(seconds) };
        GossipProbe probe = new(0, settings, awaitsReceipts: false);
        probe.SetView(Push, 0, 1);
        for (int i = 0; i < 9; i++)
        {
            Publish(probe, 0);
        }

        Assert.That(probe.Run(3).TimesOf<RumorMessage>()[^1], Is.EqualTo(1000 * seconds).Within(1));
    }

    [TestCase(400, 0.5, 100)]
    [TestCase(5, 70, 70)]
    public void First_digest_should_follow_the_initial_latency_and_the_first_repair_delay(
        int latency, double delay, double expected)
    {
        GossipProbe probe = Create(new()
        {
            InitialLatency = TimeSpan.FromMilliseconds(latency),
            FirstRepairDelay = TimeSpan.FromMilliseconds(delay),
        });

        probe.Receive(1, GossipProbe.Rumor(1, 1));

        Assert.That(probe.Run(1).TimesOf<GossipDigest>()[0], Is.EqualTo(expected).Within(10).Percent);
    }

    [TestCase(40)]
    [TestCase(500)]
    public void Stream_should_be_compared_at_the_repair_interval(int milliseconds)
    {
        GossipProbe probe = Create(new() { RepairInterval = TimeSpan.FromMilliseconds(milliseconds) });

        for (int i = 1; i <= 10 * milliseconds; i++)
        {
            probe.Receive(1, GossipProbe.Rumor(1, (ulong)i), i / 1000.0);
            probe.Engine.Advance(GossipProbe.At(i / 1000.0));
        }

        Assert.That(probe.SentOf<GossipDigest>().Count(), Is.EqualTo(10).Within(1));
    }

    [TestCase(2)]
    [TestCase(40)]
    public void Idle_group_should_be_compared_at_the_idle_interval(int seconds)
    {
        GossipProbe probe = Create(
            new() { IdleRepairInterval = TimeSpan.FromSeconds(seconds), Retention = TimeSpan.FromMinutes(10) });
        probe.Receive(1, GossipProbe.Rumor(1, 1));

        double[] digests = probe.Run(10 * seconds).TimesOf<GossipDigest>();

        Assert.That(digests[^1] - digests[^2], Is.EqualTo(1000 * seconds).Within(10).Percent);
    }

    [TestCase(30)]
    [TestCase(700)]
    public void Missing_rumor_should_be_requested_after_the_pull_delay(int milliseconds)
    {
        GossipProbe probe = Create(new() { MinimumPullDelay = TimeSpan.FromMilliseconds(milliseconds) });

        probe.Receive(1, GossipProbe.Rumor(1, 1));
        probe.Receive(1, GossipProbe.Rumor(1, 3));

        Assert.That(probe.Run(2).TimesOf<GossipPull>()[0], Is.InRange(milliseconds, 1.5 * milliseconds));
    }

    [TestCase(20, 15, 1)]
    [TestCase(20, 30, 2)]
    [TestCase(2000, 1500, 1)]
    public void Group_that_was_left_should_be_remembered_for_the_origin_memory(int memory, int seconds, int deliveries)
    {
        GossipProbe probe = Create(
            new() { OriginMemory = TimeSpan.FromSeconds(memory), Retention = TimeSpan.FromSeconds(1) });
        probe.Receive(1, GossipProbe.Rumor(1, 1));
        probe.Engine.RemoveGroup("g", MonotonicTime.Zero);

        probe.Engine.Advance(GossipProbe.At(seconds));
        probe.SetViewAt(seconds, Push, 0, 1);
        probe.Receive(1, GossipProbe.Rumor(1, 1), seconds);

        Assert.That(probe.Delivered, Has.Count.EqualTo(deliveries));
    }

    [TestCase(20, 19, true)]
    [TestCase(20, 20, false)]
    [TestCase(2000, 1999, true)]
    public void Origin_that_is_no_member_should_be_remembered_for_the_origin_memory(
        int memory, int seconds, bool isKnown)
    {
        GossipSettings settings = new() { OriginMemory = TimeSpan.FromSeconds(memory) };
        NodeGroups.Gossip.OriginTable table = new(settings, GossipProbe.IdOf(0), static _ => false);
        table.Get(GossipProbe.IdOf(1), MonotonicTime.Zero);

        table.Forget(GossipProbe.View("g", 1, 0).Current, GossipProbe.At(seconds));

        Assert.That(table.Find(GossipProbe.IdOf(1)) is not null, Is.EqualTo(isKnown));
    }

    [TestCase(2048)]
    [TestCase(8192)]
    public void Large_payload_should_be_cut_into_chunks_of_the_chosen_size(int bytes)
    {
        GossipProbe probe = Create(new() { PayloadBytesLimit = 1 << 20, Large = new() { ChunkBytes = bytes } });

        RumorId id = probe.Publish(bytes: 1 << 20);
        probe.Receive(1, new GossipChunkPull("g", id.Origin, id.Sequence, Waits: false, [0]));

        Assert.That(probe.SentOf<GossipChunk>().First().Payload.Length, Is.EqualTo(bytes));
    }

    [TestCase(2)]
    [TestCase(12)]
    public void Peer_should_get_requests_for_as_many_chunks_as_may_be_in_flight(int chunks)
    {
        GossipProbe probe = Announce(new() { ChunksInFlightPerPeer = chunks });

        Assert.That(probe.SentOf<GossipChunkPull>().Sum(pull => pull.Chunks.Count), Is.EqualTo(chunks));
    }

    /// <remarks>The node waits ten times as long while the origin is reachable.</remarks>
    [TestCase(false, 5, 4, 0)]
    [TestCase(false, 5, 8, 1)]
    [TestCase(false, 50, 45, 0)]
    [TestCase(true, 5, 49, 0)]
    [TestCase(true, 5, 53, 1)]
    public void Payload_without_progress_should_be_lost_after_the_stall_timeout(
        bool originStays, int timeout, int seconds, int lost)
    {
        GossipProbe probe = Announce(new() { StallTimeout = TimeSpan.FromSeconds(timeout) });
        probe.SetView(Push, originStays ? [0, 1, 2] : [0, 2]);

        probe.Run(seconds);

        Assert.That(probe.Counters.TransfersDropped, Is.EqualTo(lost));
    }

    /// <summary>Returns one of two members, which knows that nothing was published before.</summary>
    private static GossipProbe Create(GossipSettings settings)
    {
        GossipProbe probe = new(0, settings);
        probe.SetView(Push, 0, 1);
        probe.Receive(1, new Watermarks("g", IsComplete: true, []));
        return probe;
    }

    private static GossipProbe Announce(LargePayloadSettings large)
    {
        GossipSettings settings = new() { Large = large };
        GossipProbe probe = Create(settings);
        ReadOnlyMemory<byte> description = LargePayload.Describe(new byte[1 << 20], settings);
        probe.Receive(1, GossipProbe.Rumor(1, 1) with { Kind = RumorKind.LargeMessage, Payload = description });
        return probe;
    }

    private static void Publish(GossipProbe probe, double seconds) => probe.Engine.Publish(
        new PublishRumor(7, "g", RumorKind.Message, "t", new byte[3]), GossipProbe.At(seconds));
}
