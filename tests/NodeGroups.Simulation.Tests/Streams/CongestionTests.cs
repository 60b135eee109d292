using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Streams;

/// <summary>Overload on a perfect network slows the publishers and does nothing else.</summary>
public sealed class CongestionTests
{
    [Test]
    [Sweep(IsLastCostly = true)]
    public void Overload_should_lose_neither_messages_nor_members(
        [Values("auto", "broadcast", "tree", "plumtree", "ring", "push")] string strategy)
    {
        // Each node can read 500 frames a second, and is offered 1,600 messages.
        using StreamCluster cluster = new(16, new SimulationOptions
        {
            Strategy = GroupGossipOptions.Default with { Strategy = GossipStrategies.FromName(strategy)! },
            TimePerFrame = TimeSpan.FromMilliseconds(2),
        });
        StreamPublisher[] publishers = [.. cluster.Nodes.Select(node => cluster.Publish(node, 100, seconds: 8))];
        int backlog = 0;

        // Plumtree reshapes its trees while all publish, and needs longer than the five seconds of the others to drain.
        for (int tenth = 0; tenth < (strategy == "plumtree" ? 160 : 130); tenth++)
        {
            cluster.Run(0.1);
            backlog = Math.Max(backlog, cluster.Nodes.Max(static node => node.WaitingFrames));
        }

        long published = publishers.Sum(static publisher => publisher.Published);
        TestContext.Out.WriteLine($"{strategy}: {published} published, at most {backlog} frames waited at a node");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(cluster.Simulation.Coverage.Deaths, Is.Zero, "removed members");
            Assert.That(cluster.Nodes.Sum(static node => node.Counters.RumorsLost), Is.Zero, "lost messages");
            Assert.That(cluster.Nodes.Min(static node => node.All.ReceivedCount), Is.EqualTo(published), "drained");
            Assert.That(backlog, Is.LessThan(strategy == "plumtree" ? 1500 : 1000), "two or three seconds of work");
            Assert.That(publishers.Min(static publisher => publisher.Published), Is.GreaterThan(16), "progress");
            Assert.That(published, Is.GreaterThan(8_000), "what has waited travels in runs, so most of the 12,800 pass");
        }
    }

    [Test]
    public void A_member_that_takes_half_the_rate_should_lose_nothing()
    {
        // Two of these messages do not fit a run, so the member cannot catch up by reading larger frames.
        using StreamCluster cluster = new(3, new SimulationOptions
        {
            Gossip = new GossipSettings { RetainedRumorsLimit = 128 },
            ReceivedRumorsLimit = 0,
        });
        SimulatedNode slow = cluster.Nodes[2];
        slow.TimePerFrame = TimeSpan.FromMilliseconds(10);
        StreamPublisher publisher = cluster.Publish(cluster.Nodes[0], 200, seconds: 8, bytes: 33_000);
        cluster.Run(13);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(slow.Counters.RumorsLost, Is.Zero);
            Assert.That(slow.All.ReceivedCount, Is.EqualTo(publisher.Published));
            Assert.That(publisher.Published, Is.GreaterThan(400), "half of what the member can take");
            Assert.That(cluster.Simulation.Coverage.Deaths, Is.Zero);
        }
    }
}
