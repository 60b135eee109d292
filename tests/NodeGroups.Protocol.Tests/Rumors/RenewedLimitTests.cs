using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>Limits for a span of time: what was not possible in one must be possible in the next.</summary>
public sealed class RenewedLimitTests
{
    private static readonly GroupGossipOptions Push3 = new(GossipStrategies.Push(), Fanout.Constant(3));

    [Test]
    public void Repair_should_send_in_the_next_intervals_what_is_beyond_its_bytes()
    {
        const int Count = 200;
        GossipProbe probe = Start();
        for (int i = 0; i < Count; i++)
        {
            probe.PublishAndAcknowledge(0, 60_000);
        }

        HashSet<ulong> sent = [];
        List<int> counts = [];
        for (double seconds = 1; sent.Count < Count && seconds < 2; seconds += 0.05)
        {
            probe.Sent.Clear();
            ulong[] missing = [.. Enumerable.Range(1, Count).Select(i => (ulong)i).Except(sent)];
            probe.Receive(1, new GossipPull("g", probe.Id, missing), seconds);
            sent.UnionWith(probe.SentOf<RumorMessage>().Select(rumor => rumor.Sequence));
            counts.Add(probe.SentOf<RumorMessage>().Count());
        }

        Assert.That(counts, Is.EqualTo(new[] { 70, 0, 70, 0, 60 }), "4 MiB in 100 ms");
    }

    [Test]
    public void Slow_member_that_was_no_longer_heeded_should_be_heeded_again_after_a_while()
    {
        GossipProbe probe = Start();
        GossipControl hold = new("g", GossipMessageKind.Hold, default, 0, 0, 1);
        for (double seconds = 0; seconds < 40; seconds += 0.5)
        {
            probe.Receive(1, hold, seconds);
        }

        Publish(40);
        Assert.That(probe.Names, Has.Count.EqualTo(1), "it has held all others for half a minute");
        probe.Receive(1, hold, 60);
        Publish(60);
        Assert.That(probe.Names, Has.Count.EqualTo(2), "too soon");
        probe.Receive(1, hold, 100);
        Publish(100);
        Assert.That(probe.Names, Has.Count.EqualTo(2));

        void Publish(double seconds) => probe.Engine.Publish(
            new PublishRumor(7, "g", RumorKind.Message, "t", new byte[3]), GossipProbe.At(seconds));
    }

    [Test]
    public void Chunks_should_be_requested_and_the_origin_notified_as_long_as_a_payload_is_awaited()
    {
        GossipProbe probe = Start();
        ReadOnlyMemory<byte> description = LargePayload.Describe(new byte[1_000_000], new GossipSettings());
        RumorMessage announcement = GossipProbe.Rumor(1, 1) with
        {
            Kind = RumorKind.LargeMessage,
            Payload = description,
        };
        probe.Receive(2, announcement, 0);
        for (int seconds = 5; seconds <= 25; seconds += 5)
        {
            probe.Sent.Clear();
            while (probe.Engine.NextDeadline <= GossipProbe.At(seconds))
            {
                probe.Engine.Advance(probe.Engine.NextDeadline);
            }

            GossipChunkPull[] pulls = [.. probe.SentOf<GossipChunkPull>().Where(pull => !pull.Waits)];
            Assert.That(pulls.Count(pull => pull.Chunks.Count > 0), Is.Positive, $"probes until {seconds} s");
            Assert.That(pulls.Count(pull => pull.Chunks.Count == 0), Is.InRange(4, 6), $"claims until {seconds} s");
        }
    }

    private static GossipProbe Start()
    {
        GossipProbe probe = new(0);
        probe.SetView(Push3, 0, 1, 2, 3);
        return probe;
    }
}
