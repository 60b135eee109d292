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
    [TestCase(20, 4, 40)]
    public void Burst_should_wait_for_no_timer(int count, int publishers, int messages)
    {
        // The shortest timer of transfers is an eighth of the repair interval: here one second.
        using LargeCluster cluster = new(1, count, new GossipSettings { RepairInterval = TimeSpan.FromSeconds(8) });
        cluster.Simulation.Run(TimeSpan.FromSeconds(20));
        for (int i = 0; i < messages; i++)
        {
            cluster.Publish(i % publishers, Bytes);
        }

        cluster.Simulation.RunUntil(
            () => cluster.Nodes.All(n => n.Counters.RumorsDelivered == messages), TimeSpan.FromMinutes(1));
        TestContext.Out.WriteLine($"burst {count}/{publishers}: {cluster.Elapsed.TotalMilliseconds:F0} ms");
        Assert.That(cluster.Elapsed, Is.LessThan(TimeSpan.FromSeconds(1)));
        Assert.That(cluster.Nodes.Sum(n => n.Counters.ChunksRedundant), Is.Zero, "nothing was sent twice");
    }

    [Test]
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
        RumorId[] ids = [.. Enumerable.Range(0, 100).Select(_ => cluster.Publish(0, Bytes))];
        Array.ForEach(ids, cluster.RunUntilAllHave);
        TestContext.Out.WriteLine($"lossy burst: {cluster.Elapsed.TotalMilliseconds:F0} ms");
        Assert.That(cluster.Elapsed, Is.LessThan(TimeSpan.FromSeconds(1)));
    }
}
