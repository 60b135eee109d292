using NodeGroups.Protocol;
using NodeGroups.Simulation;
using SimulationTests.Streams;

namespace SimulationTests.Rumors;

/// <summary>What gossip sends besides the messages, if one of three nodes publishes ten a second.</summary>
public sealed class LightRateTests
{
    [TestCase(false, 0.6)]
    [TestCase(true, 1.2)]
    [Sweep]
    public void Most_frames_should_be_messages(bool isOneStopped, double othersForEachCopy)
    {
        Frames frames = Count(new GossipSettings(), isOneStopped);

        Assert.That(frames.Others / (double)frames.Copies, Is.AtMost(othersForEachCopy));
    }

    [Test]
    public void Interval_that_was_set_should_be_kept()
    {
        Frames frames = Count(new GossipSettings { RepairInterval = TimeSpan.FromMilliseconds(200) }, isOneStopped: false);

        Assert.That(frames.Digests, Is.AtLeast(3 * 10 * 3), "each of three nodes compares at least three times a second");
    }

    private static Frames Count(GossipSettings settings, bool isOneStopped)
    {
        using StreamCluster cluster = new(3, new SimulationOptions { Gossip = settings });
        _ = cluster.Publish(cluster.Nodes[0], perSecond: 10, seconds: 20);
        cluster.Run(10);
        Frames frames = new();
        cluster.Simulation.Invariants.Add(frames);
        if (isOneStopped)
        {
            cluster.Nodes[2].Pause();
            cluster.Simulation.Schedule(TimeSpan.FromSeconds(10), cluster.Nodes[2].Resume);
        }

        cluster.Run(10);
        Frames counted = frames with { };
        cluster.Run(20);
        Assert.That(cluster.Nodes.Select(static node => node.All.ReceivedCount), Is.All.EqualTo(200));
        return counted;
    }

    private sealed record Frames : IInvariant
    {
        public string Name => "frames of gossip";

        public int Copies { get; private set; }

        public int Others { get; private set; }

        public int Digests { get; private set; }

        public string? Observe(Observation observation)
        {
            if (observation is MessageSent { Message: GossipEnvelope message })
            {
                Copies += message is RumorMessage or RumorRun ? 1 : 0;
                Others += message is RumorMessage or RumorRun ? 0 : 1;
                Digests += message is GossipDigest ? 1 : 0;
            }

            return null;
        }
    }
}
