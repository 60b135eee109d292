using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip.Large;

/// <summary>One engine that gets and gives large payloads.</summary>
public sealed class TransferEngineTests
{
    private static readonly byte[] Payload = [.. Enumerable.Range(0, 40_000).Select(i => (byte)(i / 7))];
    private static readonly LargePayloadSettings Large = new() { ThresholdBytes = 1024 };
    private static readonly GossipSettings Settings = new() { Large = Large };
    private static readonly GroupGossipOptions Push = new(GossipStrategies.Push(), Fanout.Constant(1));

    private static readonly ReadOnlyMemory<byte> Description = LargePayload.Describe(Payload, Settings);

    [Test]
    public void Payload_should_be_delivered_once_when_all_chunks_are_here()
    {
        GossipProbe probe = Create();
        probe.Receive(1, Announcement(1));
        Assert.That(probe.SentOf<GossipChunkPull>().SelectMany(p => p.Chunks).Order(), Is.EqualTo(new[] { 0, 1, 2 }));
        probe.Receive(1, Chunk(2));
        probe.Receive(2, Chunk(0));
        Assert.That(probe.Delivered, Is.Empty, "never in part");
        probe.Receive(1, Chunk(1));
        probe.Receive(1, Chunk(1));
        probe.Receive(1, Announcement(1));
        RumorMessage got = probe.Delivered.Single();
        Assert.That(got.Payload.Span.SequenceEqual(Payload), Is.True);
        Assert.That((got.Kind, got.Topic), Is.EqualTo((RumorKind.Message, "t")));
        Assert.That(probe.Counters.ChunksRedundant, Is.EqualTo(1));
        Assert.That(probe.Transfers.Select(t => t.State).Distinct(),
            Is.EqualTo(new[] { TransferState.Running, TransferState.Completed }));
        Assert.That(probe.Transfers[^1].DoneBytes, Is.EqualTo(Payload.Length));
    }

    [Test]
    public void Chunks_that_are_unknown_or_wrong_should_be_dropped_and_counted()
    {
        GossipProbe probe = Create();
        probe.Receive(1, Chunk(0));
        probe.Receive(1, Announcement(1));
        probe.Receive(1, Chunk(0) with { Index = 1 });
        probe.Receive(1, Chunk(0) with { Index = 3 });
        probe.Receive(1, Chunk(0) with { Payload = new byte[16_384] });
        probe.Receive(1, Chunk(0) with { Payload = new byte[5] });
        Assert.That(probe.Counters.ChunksRefused, Is.EqualTo(5));
        Assert.That(probe.Counters.ChunksReceived, Is.Zero);
    }

    [Test]
    public void Bad_description_should_be_neither_kept_nor_forwarded()
    {
        GossipProbe probe = Create();
        byte[] lie = Description.ToArray();
        lie[3] ^= 1;
        probe.Receive(1, Announcement(1) with { Payload = lie });
        Assert.That(probe.Sent, Is.Empty);
        Assert.That(probe.Counters.MessagesDropped, Is.EqualTo(1));
        probe.Receive(2, Announcement(1));
        Assert.That(probe.SentOf<GossipChunkPull>(), Is.Not.Empty, "the true one is taken after it");
    }

    [Test]
    public void Payload_beyond_the_limit_should_be_lost_and_counted()
    {
        GossipProbe probe = Create(Settings with { PayloadBytesLimit = Payload.Length - 1 });
        probe.Receive(1, Announcement(1));
        Assert.That(probe.SentOf<GossipChunkPull>(), Is.Empty);
        Assert.That((probe.Counters.RumorsLost, probe.Counters.TransfersDropped), Is.EqualTo((1, 1)));
        Assert.That(probe.Transfers.Single().State, Is.EqualTo(TransferState.Dropped));
    }

    [Test]
    public void Payload_that_no_member_has_should_be_abandoned_when_they_say_so()
    {
        GossipProbe probe = Create();
        probe.Receive(1, Announcement(1));
        probe.Receive(1, Chunk(0));

        probe.RunWithoutHolders(0, 1);

        Assert.That((probe.Counters.RumorsLost, probe.Counters.LargeBytesHeld), Is.EqualTo((1, 0)));
    }

    /// <remarks>No member replies. The bound is the stall timeout, or ten times as long while the origin is in contact.
    /// Contact ends when nothing has arrived from the origin for the retention time.</remarks>
    [TestCase(false, false, 30)]
    [TestCase(true, false, 60)]
    [TestCase(true, true, 300)]
    public void Payload_that_no_member_has_should_be_abandoned_after_the_bound(
        bool originStays, bool isOriginActive, int bound)
    {
        GossipProbe probe = Create();
        probe.Receive(1, Announcement(1));
        probe.Receive(1, Chunk(0));
        probe.SetView(Push, originStays ? [0, 1, 2, 3] : [0, 2, 3]);
        for (int second = 0; second < bound - 1; second++)
        {
            if (isOriginActive)
            {
                probe.Engine.OnPeerActive(GossipProbe.IdOf(1), GossipProbe.At(second));
            }

            Run(probe, second, second + 1);
        }

        Assert.That(probe.Counters.TransfersDropped, Is.Zero);
        Run(probe, bound - 1, bound + 1);
        Assert.That((probe.Counters.RumorsLost, probe.Counters.LargeBytesHeld), Is.EqualTo((1, 0)));
        Assert.That(probe.Delivered, Is.Empty);
        probe.Receive(2, Chunk(1), bound + 2);
        Assert.That(probe.Counters.ChunksRefused, Is.EqualTo(1));
    }

    [Test]
    public void Payload_should_not_be_abandoned_while_chunks_of_others_arrive()
    {
        // Nothing arrives from the origin itself, because contact with it would extend the wait, too.
        GossipProbe probe = Create();
        probe.Receive(2, Announcement(1));
        probe.Receive(2, Announcement(2));
        Run(probe, 0, 20);
        probe.Receive(2, Chunk(0) with { Sequence = 2 }, 20);

        Run(probe, 20, 49);
        Assert.That(probe.Counters.TransfersDropped, Is.Zero);
        Run(probe, 49, 52);
        Assert.That(probe.Counters.TransfersDropped, Is.EqualTo(2));
    }

    [Test]
    public void Announced_payloads_should_wait_for_room()
    {
        GossipProbe probe = Create(Settings with
        {
            PayloadBytesLimit = 50_000,
            Large = Large with { BytesLimit = 100_000 },
        });
        probe.Publish(0, Payload.Length);
        probe.Receive(1, Announcement(1));
        probe.Receive(1, Announcement(2));
        Assert.That(probe.Transfers[^1].State, Is.EqualTo(TransferState.Waiting));
        for (int i = 0; i < 3; i++)
        {
            probe.Receive(1, Chunk(i));
        }

        Run(probe, 0, 2);
        Assert.That(
            probe.Sent.Count(s => s.To.Id == GossipProbe.IdOf(1) && s.Message is GossipChunkPull { Chunks.Count: 0 }),
            Is.Positive, "tells the origin that it still wants it");
        Assert.That(probe.Transfers[^1], Has.Property("State").EqualTo(TransferState.Running));
        Assert.That(probe.Transfers[^1].Rumor.Sequence, Is.EqualTo(2));
        Assert.That(probe.Counters.LargeBytesHeld, Is.EqualTo(2 * Payload.Length));
    }

    [Test]
    public void Publications_should_wait_for_room_until_the_first_has_left()
    {
        GossipProbe probe = Create(Settings with
        {
            PayloadBytesLimit = 50_000,
            Large = Large with { BytesLimit = 100_000 },
        });
        probe.PublishAndAcknowledge(0, Payload.Length);
        probe.Engine.Publish(new PublishRumor(8, "g", RumorKind.Message, "t", Payload), GossipProbe.At(0));
        Run(probe, 0, 2);
        Assert.That(probe.Names.Select(n => n.Token), Is.EqualTo(new long[] { 7 }));
        probe.Receive(1, new GossipChunkPull("g", probe.Id, 1, true, [0, 1, 2]), 2);
        Assert.That(probe.SentOf<GossipChunk>().Count(), Is.EqualTo(3));
        Assert.That(probe.Transfers[^1].State, Is.EqualTo(TransferState.Completed));
        Run(probe, 2, 5.5);
        Assert.That(probe.Names, Has.Count.EqualTo(1), "somebody may still be fetching it");
        Run(probe, 5.5, 7);
        Assert.That(probe.Names.Select(n => n.Token), Is.EqualTo(new long[] { 7, 8 }));
    }

    [Test]
    public void Publications_that_wait_for_room_should_be_counted_and_limited_like_small_ones()
    {
        const int WaitingLimit = 16_384;
        GossipProbe probe = Create(Settings with
        {
            PayloadBytesLimit = 50_000,
            Large = Large with { BytesLimit = 100_000 },
        });
        for (int token = 0; token <= WaitingLimit; token++)
        {
            probe.Engine.Publish(new PublishRumor(token, "g", RumorKind.Message, "t", Payload), GossipProbe.At(0));
        }

        Assert.That(probe.Names.Select(n => n.Token), Is.EqualTo(new long[] { 0 }));
        Assert.That(probe.Counters.PublicationsHeld, Is.EqualTo(WaitingLimit));

        probe.Engine.Publish(new PublishRumor(WaitingLimit + 1, "g", RumorKind.Message, "t", Payload), GossipProbe.At(0));

        Assert.That(probe.Names[^1].Token, Is.EqualTo(WaitingLimit + 1));
        Assert.That(probe.Names[^1].Id, Is.EqualTo(new RumorId("g", default, 0)), "is refused");
    }

    [Test]
    public void Pulls_should_be_answered_when_the_chunk_comes_also_when_they_came_first()
    {
        GossipProbe probe = Create();
        probe.Receive(2, new GossipChunkPull("g", GossipProbe.IdOf(1), 1, true, [1, 2]));
        Run(probe, 0, 0.05);
        Assert.That(probe.SentOf<GossipPull>().First().Sequences, Is.EqualTo(new ulong[] { 1 }), "the description");
        probe.Receive(2, Announcement(1));
        probe.Receive(3, new GossipChunkPull("g", GossipProbe.IdOf(1), 1, true, [1]));
        Assert.That(probe.SentOf<GossipChunk>(), Is.Empty);
        probe.Receive(1, Chunk(1));
        Assert.That(
            probe.Sent.Where(s => s.Message is GossipChunk).Select(s => s.To.Id),
            Is.EquivalentTo(new[] { GossipProbe.IdOf(2), GossipProbe.IdOf(3) }));
    }

    [Test]
    public void One_peer_should_not_be_served_without_end()
    {
        GossipProbe probe = Create();
        probe.Publish(0, Payload.Length);
        for (int i = 0; i < 1000; i++)
        {
            probe.Receive(1, new GossipChunkPull("g", probe.Id, 1, false, [0, 1, 2]));
        }

        Assert.That(probe.SentOf<GossipChunk>().Count(), Is.EqualTo(64 + (8 * 3)));
        Assert.That(probe.Counters.MessagesDropped, Is.EqualTo(3000 - 88));
    }

    /// <remarks>A starved node finds many repetitions of the same requests in its queue.</remarks>
    [Test]
    public void Peer_that_has_used_up_its_copies_should_get_one_more_every_ten_seconds()
    {
        GossipProbe probe = Create();
        probe.Publish(0, Payload.Length);
        List<int> counts = [];
        foreach (double seconds in (double[])[0, 9, 10, 19, 20])
        {
            probe.Sent.Clear();
            for (int i = 0; i < 100; i++)
            {
                probe.Receive(1, new GossipChunkPull("g", probe.Id, 1, false, [0, 1, 2]), seconds);
            }

            counts.Add(probe.SentOf<GossipChunk>().Count());
        }

        Assert.That(counts, Is.EqualTo([88, 0, 3, 0, 3]));
    }

    [Test]
    public void Asking_one_peer_should_keep_within_the_window()
    {
        byte[] payload = new byte[4 * 1024 * 1024];
        GossipProbe probe = new(0, Settings);
        probe.SetView(new GroupGossipOptions(GossipStrategies.Push(), Fanout.Constant(1)), 0, 1);
        probe.Receive(1, Announcement(1) with { Payload = LargePayload.Describe(payload, Settings) });
        Assert.That(probe.SentOf<GossipChunkPull>().Single().Chunks, Has.Count.EqualTo(16), "256 KiB");
    }

    [Test]
    public void Waiting_payloads_of_one_origin_should_be_admitted_by_their_numbers()
    {
        GossipProbe probe = Create(Settings with
        {
            PayloadBytesLimit = 50_000,
            Large = Large with { BytesLimit = 100_000 },
        });
        probe.Receive(1, Announcement(1));
        probe.Receive(1, Announcement(3));
        probe.Receive(1, Announcement(2));
        probe.Receive(1, Chunk(0));
        probe.Receive(1, Chunk(1));
        probe.Receive(1, Announcement(4));
        probe.Receive(1, Chunk(2));
        Assert.That(
            probe.Transfers.Where(t => t.State == TransferState.Running).Select(t => t.Rumor.Sequence).Distinct(),
            Is.EqualTo(new ulong[] { 1, 2 }));
    }

    [Test]
    public void Chunk_that_the_answer_to_a_query_lists_should_be_requested_again_once()
    {
        GossipProbe probe = new(0, Settings);
        probe.SetView(new GroupGossipOptions(GossipStrategies.Push(), Fanout.Constant(1)), 0, 1);
        probe.Receive(1, Announcement(1));
        probe.Receive(1, Chunk(0));
        Run(probe, 0, 0.5);
        Assert.That(probe.SentOf<GossipChunkPull>().Last().Chunks, Is.EqualTo(new[] { 3 }), "a query to the origin");
        probe.Sent.Clear();
        GossipChunkDigest answer = new("g", GossipProbe.IdOf(1), 1, [0b011]);
        probe.Receive(1, answer, 0.5);
        probe.Receive(1, answer, 0.5);
        Assert.That(probe.SentOf<GossipChunkPull>().SelectMany(p => p.Chunks), Is.EqualTo(new[] { 1 }));
    }

    /// <summary>A node that only sends has no other sign that its chunks stand in a queue.</summary>
    [TestCase(1, ExpectedResult = false)]
    [TestCase(3, ExpectedResult = true)]
    public bool Members_that_still_ask_for_a_payload_after_seconds_should_show_a_full_link(int second)
    {
        GossipProbe probe = Create();
        probe.Publish(0, Payload.Length);
        probe.Receive(1, new GossipChunkPull("g", probe.Id, 1, true, [0, 1, 2]));

        probe.Receive(1, new GossipChunkPull("g", probe.Id, 1, false, [3]), second);
        probe.Receive(2, new GossipChunkPull("g", probe.Id, 1, false, [3]), second);

        return probe.Counters.Network.LateChunks.IsLinkSaturated(GossipProbe.At(second), probe.Settings.Membership);
    }

    [Test]
    public void Parents_that_are_silent_for_seconds_should_show_a_full_link()
    {
        GossipProbe probe = Create();
        probe.Receive(1, Announcement(1));

        Run(probe, 0, 3);

        Assert.That(probe.Counters.Network.LateChunks.IsLinkSaturated(GossipProbe.At(3), probe.Settings.Membership), Is.True);
    }

    private static GossipProbe Create(GossipSettings? settings = null)
    {
        GossipProbe probe = new(0, settings ?? Settings);
        probe.SetView(Push, 0, 1, 2, 3);
        return probe;
    }

    private static void Run(GossipProbe probe, double from, double until)
    {
        for (double time = from; time <= until; time += 0.05)
        {
            probe.Engine.Advance(GossipProbe.At(time));
        }
    }

    private static RumorMessage Announcement(ulong sequence) =>
        GossipProbe.Rumor(1, sequence) with { Kind = RumorKind.LargeMessage, Payload = Description };

    private static GossipChunk Chunk(int index)
    {
        LargeDescription description = LargeDescription.Read(Description)!;
        return new GossipChunk("g", GossipProbe.IdOf(1), 1, index, Payload[description.RangeOf(index)]);
    }
}
