using NodeGroups.Simulation;

namespace SimulationTests.Streams;

/// <summary>One silent or returning member costs the publishers next to nothing.</summary>
public sealed class AbsentMemberTests
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMilliseconds(250);

    // Without a third member, the publisher waits once half of its retention is unconfirmed: see HitchTests.
    [TestCase(2, 1, 4_000)]
    [TestCase(3, 1, 10_000)]
    [TestCase(5, 1, 10_000)]
    [TestCase(12, 11, 10_000)]
    [Sweep(HasDistinctCases = true)]
    public void A_silent_member_should_not_stop_the_publishers(int count, int publisherCount, int rate)
    {
        using StreamCluster cluster = new(count, new SimulationOptions { ReceivedRumorsLimit = 0 });
        int perSecond = rate / publisherCount;
        StreamPublisher[] publishers =
            [.. cluster.Nodes[..publisherCount].Select(node => cluster.Publish(node, perSecond, seconds: 3))];
        cluster.Run(1);
        cluster.Nodes[^1].Pause();
        cluster.Run(2);

        Assert.That(publishers.Max(static publisher => publisher.LongestWait), Is.LessThanOrEqualTo(WaitLimit));
        Assert.That(publishers.Min(static publisher => publisher.Published), Is.GreaterThan(0.8 * 3 * perSecond));
    }

    [Test]
    public void A_burst_should_not_wait_for_a_silent_member()
    {
        using StreamCluster cluster = new(5);
        cluster.Nodes[^1].Pause();
        int published = 0;
        for (int i = 0; i < 1_000; i++)
        {
            cluster.Nodes[0].All.Gossip("burst", new byte[64], _ => published++);
        }

        cluster.Run(0.5);
        Assert.That(published, Is.EqualTo(1_000));
    }

    [Test]
    [Category("Slow")]
    [Sweep(IsLastCostly = true)]
    public void A_member_that_returns_from_the_dead_should_not_stop_the_publisher([Range(1, 3)] int seed)
    {
        using StreamCluster cluster = new(4, new SimulationOptions { ReceivedRumorsLimit = 0 }, (ulong)seed);
        SimulatedNode absent = cluster.Nodes[^1];
        StreamPublisher publisher = cluster.Publish(cluster.Nodes[0], 1_000, seconds: 18, bytes: 16_384);
        cluster.Run(1);
        absent.Pause();
        cluster.Run(10);
        Assert.That(cluster.Nodes[0].All.View.Members, Has.Count.EqualTo(3));
        absent.Resume();
        cluster.Run(20);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(publisher.LongestWait, Is.LessThanOrEqualTo(WaitLimit));
            Assert.That(absent.All.ReceivedCount + absent.All.LostCount, Is.EqualTo(publisher.Published));
        }
    }

    [Test]
    [Category("Slow")]
    public void A_returning_member_should_not_stop_the_publisher()
    {
        using StreamCluster cluster = new(5, new SimulationOptions { ReceivedRumorsLimit = 0 });
        SimulatedNode absent = cluster.Nodes[^1];
        StreamPublisher publisher = cluster.Publish(cluster.Nodes[0], 20_000, seconds: 6);
        cluster.Run(0.5);
        cluster.CutOff(absent);
        cluster.Run(3);
        cluster.Simulation.Network.Heal();
        cluster.Run(20);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(publisher.LongestWait, Is.LessThanOrEqualTo(WaitLimit));
            Assert.That(absent.All.ReceivedCount + absent.All.LostCount, Is.EqualTo(publisher.Published));
        }
    }
}
