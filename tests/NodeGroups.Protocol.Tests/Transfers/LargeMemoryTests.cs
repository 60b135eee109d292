using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip.Large;

/// <summary>The memory that an announcement costs its receiver before the payload arrives.</summary>
[NonParallelizable]
public sealed class LargeMemoryTests
{
    private const int Size = 4 * 1024 * 1024;
    private static readonly byte[] Payload = [.. Enumerable.Range(0, Size).Select(i => (byte)(i / 7))];
    private static readonly GossipSettings Settings = new()
    {
        PayloadBytesLimit = Size,
        Large = new LargePayloadSettings { BytesLimit = 4 * Size },
    };

    private static readonly ReadOnlyMemory<byte> Described = LargePayload.Describe(Payload, Settings);
    private static readonly LargeDescription Description = LargeDescription.Read(Described)!;

    [TestCase(1, Description = "all of one origin, by way of others")]
    [TestCase(4, Description = "all by one peer, under other names")]
    public void Announcements_of_one_peer_should_leave_room_for_another(int origins)
    {
        GossipProbe probe = Start();
        for (int i = 0; i < 2_000; i++)
        {
            int origin = 1 + (i % origins);
            probe.Receive(origins == 1 ? 1 + (i % 4) : 1, Announcement(origin, (ulong)i + 1));
        }

        Assert.That(probe.Counters.LargeBytesHeld, Is.EqualTo(2 * Size));
        probe.Receive(5, Announcement(5, 1));
        Assert.That(probe.Transfers[^1].State, Is.EqualTo(TransferState.Running));
        Send(probe, 5, Enumerable.Range(0, Description.ChunkCount));
        Assert.That(probe.Delivered.Single().Payload.Span.SequenceEqual(Payload));
    }

    [Test]
    public void Payload_of_which_a_part_has_come_should_make_room_for_the_next_of_its_announcer()
    {
        GossipProbe probe = Start();
        for (int origin = 5; origin >= 3; origin--)
        {
            probe.Receive(5, Announcement(origin, 1));
        }

        Assert.That(probe.Counters.LargeBytesHeld, Is.EqualTo(2 * Size));
        Send(probe, 5, Enumerable.Range(0, (Description.ChunkCount / 4) + 1));
        probe.Engine.Advance(GossipProbe.At(0.2));
        Assert.That(probe.Counters.LargeBytesHeld, Is.EqualTo(3 * Size));
    }

    [Test]
    public void Memory_should_grow_with_what_has_come()
    {
        GossipProbe probe = Start();
        probe.Receive(5, Announcement(5, 1));
        GossipChunk first = Chunk(5, Description.ChunkCount - 1);
        long before = GC.GetAllocatedBytesForCurrentThread();
        probe.Receive(5, first);
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(Size / 8));
        Assert.That(probe.Counters.ChunksReceived, Is.EqualTo(1));
    }

    [Test]
    public void Chunks_should_be_served_and_put_together_in_whatever_order_they_come()
    {
        GossipProbe probe = Start();
        probe.Receive(5, Announcement(5, 1));
        int[] order = [.. Enumerable.Range(0, Description.ChunkCount).OrderBy(i => i * 37 % Description.ChunkCount)];
        foreach (int chunk in order)
        {
            Send(probe, 5, [chunk]);
            probe.Receive(2, new GossipChunkPull("g", GossipProbe.IdOf(5), 1, Waits: true, [order[0], chunk]));
            foreach (GossipChunk served in probe.SentOf<GossipChunk>())
            {
                Assert.That(Description.Matches(served.Index, served.Payload.Span), $"chunk {served.Index}");
            }

            probe.Sent.Clear();
        }

        Assert.That(probe.Delivered.Single().Payload.Span.SequenceEqual(Payload));
    }

    private static GossipProbe Start()
    {
        GossipProbe probe = new(0, Settings);
        probe.SetView(new GroupGossipOptions(GossipStrategies.Push(), Fanout.Constant(1)), 0, 1, 2, 3, 4, 5);
        return probe;
    }

    private static void Send(GossipProbe probe, int origin, IEnumerable<int> chunks)
    {
        foreach (int chunk in chunks)
        {
            probe.Receive(origin, Chunk(origin, chunk));
        }
    }

    private static RumorMessage Announcement(int origin, ulong sequence) =>
        GossipProbe.Rumor(origin, sequence) with { Kind = RumorKind.LargeMessage, Payload = Described };

    private static GossipChunk Chunk(int origin, int chunk) =>
        new("g", GossipProbe.IdOf(origin), 1, chunk, Payload.AsMemory()[Description.RangeOf(chunk)]);
}
