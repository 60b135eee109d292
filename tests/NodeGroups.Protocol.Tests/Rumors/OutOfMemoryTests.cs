using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>An allocation fails while node 0 receives or publishes a rumor.</summary>
internal sealed class OutOfMemoryTests
{
    private const int LargeBytes = 70_000;

    private static readonly GroupGossipOptions s_broadcast = new(GossipStrategies.Broadcast, Fanout.Constant(3));

    [Test]
    public void Rumor_that_cannot_be_stored_should_be_delivered_once_and_in_order(
        [Values] bool isRun, [Values] bool isBehindGap)
    {
        GossipProbe probe = Start(0);
        using FailingPayload payload = new([1, 0, 7]);
        RumorMessage rumor = GossipProbe.Rumor(1, 3);
        GossipEnvelope failing =
            isRun ? new RumorRun(rumor, 1, payload.Memory) : rumor with { Payload = payload.Memory };
        Receive(probe, isBehindGap ? [1, 4] : [1, 2, 4]);

        Assert.That(() => probe.Receive(1, failing), Throws.InstanceOf<OutOfMemoryException>());
        Receive(probe, 2, 3, 5);

        Assert.That(probe.Delivered.Select(static one => one.Sequence), Is.EqualTo([1, 2, 3, 4, 5]));
        Assert.That(probe.Losses, Is.Empty);
    }

    [Test]
    public void Gossiped_call_that_cannot_be_stored_should_be_delivered()
    {
        GossipProbe probe = Start(0);
        using FailingPayload payload = new([7]);
        RumorMessage call = GossipProbe.Rumor(1, 1) with { Kind = RumorKind.Invocation, Payload = payload.Memory };

        Assert.That(() => probe.Receive(1, call), Throws.InstanceOf<OutOfMemoryException>());

        Assert.That(probe.Delivered, Has.Count.EqualTo(1));
    }

    [Test]
    public void Rumor_that_cannot_be_copied_from_its_frame_should_stay_unknown()
    {
        GossipProbe probe = Start(0);
        using FailingPayload payload = new([7]) { IsBorrowed = true };
        RumorMessage rumor = GossipProbe.Rumor(1, 1) with { Payload = payload.Memory };

        Assert.That(() => probe.Receive(1, rumor), Throws.InstanceOf<OutOfMemoryException>());
        Assert.That(probe.Delivered, Is.Empty);
        Receive(probe, 1);

        Assert.That(probe.Delivered, Has.Count.EqualTo(1));
    }

    [Test]
    public void Loss_whose_report_fails_should_not_be_attributed_to_another_origin()
    {
        GossipProbe probe = Start(0);
        Receive(probe, 1, 3);
        probe.BeforeEffect = static () => throw NoMemory.Create();
        Assert.That(() => probe.Engine.Advance(GossipProbe.At(60)), Throws.InstanceOf<OutOfMemoryException>());
        probe.BeforeEffect = null;

        probe.Receive(1, GossipProbe.Rumor(2, 1), 60);

        Assert.That(probe.Losses, Is.Empty);
    }

    [Test]
    public void Publication_that_cannot_be_stored_should_fail_and_consume_no_number()
    {
        GossipProbe probe = Start(0);
        using FailingPayload payload = new([7]);

        Assert.That(() => Publish(probe, token: 1, payload.Memory), Throws.InstanceOf<OutOfMemoryException>());

        Assert.That(probe.Publish().Sequence, Is.EqualTo(1));
        Assert.That(probe.Delivered, Has.Count.EqualTo(1));
    }

    [Test]
    public void Waiting_publication_should_fail_alone([Values(3, LargeBytes)] int bytes)
    {
        GossipProbe probe = Start(0);
        using FailingPayload payload = new(new byte[bytes]);
        probe.Receive(1, new GossipControl("g", GossipMessageKind.Hold, default, 0, 0, 1));
        Publish(probe, token: 1, payload.Memory);
        Publish(probe, token: 2, new byte[bytes]);

        probe.Receive(1, new GossipControl("g", GossipMessageKind.Hold, default, 0, 0, 0));

        Assert.That(probe.FailedPublications, Is.EqualTo([1]));
        Assert.That(probe.Names, Is.EqualTo([(2L, new RumorId("g", probe.Id, 1))]));
    }

    [Test]
    public void Large_message_should_arrive_or_be_reported_whichever_effect_fails()
    {
        byte[] payload = [.. Enumerable.Range(0, LargeBytes).Select(static index => (byte)(index % 251))];
        int effects = int.MaxValue;
        for (int failing = 1; failing <= effects; failing++)
        {
            (GossipProbe receiver, GossipProbe publisher) = (Start(0), Start(1));
            effects = 0;
            receiver.BeforeEffect = () => _ = ++effects == failing ? throw NoMemory.Create() : 0;
            Publish(publisher, token: 1, payload);
            Publish(publisher, token: 2, new byte[3]);

            Run(receiver, publisher, seconds: 10);

            bool isLost = receiver.Losses is [(1, 1, 0)];
            byte[][] expected = isLost ? [new byte[3]] : [payload, new byte[3]];
            Assert.That(
                receiver.Delivered.Select(static rumor => Convert.ToHexString(rumor.Payload.Span))
                    .SequenceEqual(expected.Select(Convert.ToHexString)),
                $"Effect {failing} failed, and {receiver.Delivered.Count} messages were delivered.");
        }
    }

    [Test]
    public void Chunk_should_stay_missing_if_its_payload_cannot_be_allocated()
    {
        // No array can have this size, so the allocation fails before any byte is read.
        const int totalBytes = int.MaxValue;
        byte[] hashes = new byte[2 * ChunkHash.Size];
        ChunkStore store = new(CreateDescription(totalBytes, totalBytes / 2, hashes));

        Assert.That(
            () => store.Add(0, MemoryMarshal.CreateReadOnlySpan(ref hashes[0], totalBytes / 2)),
            Throws.InstanceOf<OutOfMemoryException>());

        Assert.That(store.Held.Has(0), Is.False);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern LargeDescription CreateDescription(
        int totalBytes, int chunkBytes, ReadOnlyMemory<byte> hashes);

    private static GossipProbe Start(int index)
    {
        GossipProbe probe = new(index);
        probe.SetView(s_broadcast, 0, 1);
        return probe;
    }

    private static void Receive(GossipProbe probe, params ulong[] sequences) =>
        Array.ForEach(sequences, sequence => probe.Receive(1, GossipProbe.Rumor(1, sequence)));

    private static void Publish(GossipProbe probe, long token, ReadOnlyMemory<byte> payload) =>
        probe.Engine.Publish(new PublishRumor(token, "g", RumorKind.Message, "t", payload), GossipProbe.At(0));

    /// <summary>Exchanges the messages of nodes 0 and 1, and continues after an exception as a node's loop
    /// does.</summary>
    private static void Run(GossipProbe zero, GossipProbe one, int seconds)
    {
        for (double now = 0; now < seconds; now += 0.1)
        {
            Step(zero, one, sender: 1, now);
            Step(one, zero, sender: 0, now);
        }

        static void Step(GossipProbe probe, GossipProbe peer, int sender, double now)
        {
            peer.Sent.ForEach(sent => Survive(() => probe.Receive(sender, (GossipEnvelope)sent.Message, now)));
            peer.Sent.Clear();
            Survive(() => probe.Engine.Advance(GossipProbe.At(now)));
        }

        static void Survive(Action input)
        {
            try
            {
                input();
            }
            catch (OutOfMemoryException)
            {
                // The test has injected it.
            }
        }
    }
}
