using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Large;

/// <summary>Many payloads a little above the threshold: in a burst, and under loss.</summary>
public sealed class LargeStreamTests
{
    private const int Bytes = 100_000;

    [TestCase(2, 1, 200)]
    [TestCase(3, 1, 200)]
    [TestCase(3, 3, 200)]
    [TestCase(5, 5, 100)]
    [TestCase(20, 4, 40, Category = SoakAttribute.Categories)]
    [Sweep(HasDistinctCases = true)]
    public void Burst_should_wait_for_no_timer(int count, int publishers, int messages)
    {
        // The shortest timer of transfers is an eighth of the repair interval: here one second.
        using LargeCluster cluster = new(1, count, new GossipSettings { RepairInterval = TimeSpan.FromSeconds(8) });
        cluster.Simulation.Run(TimeSpan.FromSeconds(20));
        for (int i = 0; i < messages; i++)
        {
            cluster.Offer(i % publishers, Bytes);
        }

        cluster.Simulation.RunUntil(
            () => cluster.Nodes.All(n => n.Counters.RumorsDelivered == messages), TimeSpan.FromMinutes(1));
        TestContext.Out.WriteLine($"burst {count}/{publishers}: {cluster.Elapsed.TotalMilliseconds:F0} ms");
        Assert.That(cluster.Elapsed, Is.LessThan(TimeSpan.FromSeconds(1)));
        Assert.That(cluster.Nodes.Sum(n => n.Counters.ChunksRedundant), Is.Zero, "nothing was sent twice");
    }

    [TestCase(2, 1)]
    [TestCase(3, 1)]
    [TestCase(3, 3)]
    [TestCase(5, 5)]
    [TestCase(12, 2)]
    [TestCase(12, 8)]
    [Sweep]
    public void Stream_of_five_times_the_memory_should_wait_for_no_timer(int count, int publishers)
    {
        const int Messages = 200;
        GossipSettings settings = new()
        {
            RepairInterval = TimeSpan.FromSeconds(8),
            Large = new() { BytesLimit = Messages * Bytes / 5 },
        };
        using LargeCluster cluster = new(1, count, settings);
        cluster.Simulation.Run(TimeSpan.FromSeconds(20));
        for (int i = 0; i < Messages; i++)
        {
            cluster.Nodes[i % publishers].All.Gossip("blob", new byte[Bytes]);
        }

        MonotonicTime start = cluster.Simulation.Now;
        cluster.Simulation.RunUntil(
            () => cluster.Nodes.All(n => n.Counters.RumorsDelivered == Messages), TimeSpan.FromMinutes(5));
        Assert.That(cluster.Simulation.Now - start, Is.LessThan(TimeSpan.FromSeconds(1)));
    }

    [Test]
    public void Payload_should_wait_for_its_turn_as_long_as_earlier_ones_arrive()
    {
        const int Messages = 60;
        GossipSettings settings = new()
        {
            Retention = TimeSpan.FromSeconds(1),
            Large = new() { BytesLimit = 2 * Messages * Bytes },
        };
        using LargeCluster cluster = new(1, 2, settings);

        // The origin lets as much be under way as was fetched lately.
        Array.ForEach(cluster.PublishBurst(0, Bytes, 2 * Messages), cluster.RunUntilAllHave);
        cluster.Nodes[1].TimePerFrame = TimeSpan.FromMilliseconds(8);
        RumorId[] ids = cluster.PublishBurst(0, Bytes, Messages);
        TimeSpan atOrigin = cluster.Elapsed;
        Array.ForEach(ids, cluster.RunUntilAllHave);
        Assert.That(cluster.Elapsed - atOrigin, Is.GreaterThan(3 * settings.Retention), "the wait at the receiver");
    }

    [Test]
    [Sweep(IsLastCostly = true)]
    public void Returning_member_should_soon_give_up_what_nobody_keeps([Values(2, 3, 5, 20)] int count)
    {
        const int Messages = 200;
        using LargeCluster cluster = new(1, count, new() { Large = new() { BytesLimit = Messages * Bytes / 5 } });
        SimulatedNode absent = cluster.Nodes[^1];
        absent.Pause();
        for (int i = 0; i < Messages; i++)
        {
            cluster.Nodes[0].All.Gossip("blob", new byte[Bytes]);
        }

        cluster.Simulation.RunUntil(() => cluster.Nodes[0].Counters.RumorsPublished == Messages, TimeSpan.FromMinutes(1));
        absent.Resume();
        cluster.RunUntilAllHave(cluster.Publish(0, bytes: 10));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(cluster.Elapsed, Is.LessThan(TimeSpan.FromSeconds(10)), "one stall alone takes 30 s");
            Assert.That(absent.All.ReceivedCount, Is.GreaterThan(Messages / 20), "the origin keeps a tenth");
            Assert.That(absent.All.ReceivedCount + absent.All.LostCount, Is.EqualTo(Messages + 1));
        }
    }

    [Test]
    [Sweep]
    public void Lost_chunk_or_pull_should_cost_a_few_round_trips([Values(2, 3, 10, 20)] int count)
    {
        using LargeCluster cluster = new(2, count);
        cluster.Simulation.Run(TimeSpan.FromSeconds(20));
        cluster.Simulation.Network.Loss = 0.01;
        List<double> times = [];
        for (int i = 0; i < 100; i++)
        {
            cluster.RunUntilAllHave(cluster.Publish(0, Bytes));
            times.Add(cluster.Elapsed.TotalMilliseconds);
        }

        times.Sort();
        long redundant = cluster.Nodes.Sum(n => n.Counters.ChunksRedundant);
        TestContext.Out.WriteLine(
            $"loss {count}: median {times[50]:F0}, p90 {times[90]:F0}, most {times[^1]:F0} ms; {redundant} redundant");
        Assert.That(times[90], Is.LessThan(100));
        Assert.That(times[^1], Is.LessThan(400), "far below the second after which a peer is given up");
        Assert.That(redundant, Is.LessThan(cluster.Nodes.Sum(n => n.Counters.ChunksSent) / 50));
    }

    [Test]
    public void Burst_under_loss_should_not_wait_until_a_peer_is_given_up([Range(1, 4)] int seed)
    {
        using LargeCluster cluster = new((ulong)seed, 3);
        cluster.Simulation.Run(TimeSpan.FromSeconds(20));
        cluster.Simulation.Network.Loss = 0.01;
        RumorId[] ids = cluster.PublishBurst(0, Bytes, count: 100);
        Array.ForEach(ids, cluster.RunUntilAllHave);
        TestContext.Out.WriteLine($"lossy burst: {cluster.Elapsed.TotalMilliseconds:F0} ms");
        Assert.That(cluster.Elapsed, Is.LessThan(TimeSpan.FromSeconds(1)));
    }
}
