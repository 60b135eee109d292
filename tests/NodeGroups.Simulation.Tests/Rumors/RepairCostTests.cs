using NodeGroups.Protocol;
using NodeGroups.Simulation;
using SimulationTests.Streams;

namespace SimulationTests.Rumors;

/// <summary>What repair costs at rest, and as the cluster ages.</summary>
public sealed class RepairCostTests
{
    /// <summary>The figures are those without witnesses, for a node and a minute.</summary>
    [TestCase(3, 100, 3, 124, 8907, 125)]
    [TestCase(3, 0, 0, 124, 4210, 125)]
    [TestCase(30, 100, 2, 124, 11_120, 124)]
    [TestCase(48, 100, 4, 122, 3781, 127)]
    [Sweep(IsLastCostly = true)]
    public void A_resting_node_should_do_at_most_a_fifth_more_than_without_witnesses(
        int nodes, int groups, int members, int frames, int bytes, int timers)
    {
        const int Minutes = 5;
        using StreamCluster cluster = new(nodes);
        Simulation simulation = cluster.Simulation;
        DeterministicRandom random = simulation.CreateRandom("members");
        List<SimulatedGroup> joined = [];
        for (int i = 0; i < groups; i++)
        {
            random.Shuffle(cluster.Nodes.AsSpan());
            joined.AddRange(cluster.Nodes[..members].Select(node => node.Join($"g{i}")));
        }

        cluster.Run(10);
        joined.ForEach(group => group.Gossip("news", "text"));
        cluster.Run(80);
        Coverage traffic = simulation.Coverage;
        long[] before = Totals();
        cluster.Run(60 * Minutes);
        double[] cost = [.. Totals().Zip(before, (end, start) => (end - start) / (double)(nodes * Minutes))];

        TestContext.Out.WriteLine($"{nodes} nodes: {cost[0]:F1} frames, {cost[1]:F0} bytes, {cost[2]:F1} timers");
        Assert.That(cost.Zip([frames, bytes, timers], (now, former) => now / former), Is.All.AtMost(1.2));

        long[] Totals() => [traffic.Sent, traffic.BytesSent, simulation.EventCount - traffic.Received];
    }

    [TestCase(0.5, false)]
    [TestCase(12, false)]
    [TestCase(0.5, true)]
    [Sweep]
    public void A_short_lived_publisher_should_cost_an_old_cluster_no_more(double lifeSeconds, bool crashes)
    {
        const int Jobs = 100;
        GossipSettings settings = new() { OriginMemory = TimeSpan.FromMinutes(2) };
        using StreamCluster cluster = new(3, new SimulationOptions { Gossip = settings });
        GossipBytes counter = new();
        cluster.Simulation.Invariants.Add(counter);
        long[] bytes = [RunJobs(), RunJobs(), RunJobs(), RunJobs()];

        TestContext.Out.WriteLine($"{lifeSeconds} s: {string.Join(", ", bytes)} bytes of gossip for a job");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(bytes[^1], Is.AtMost(1.1 * bytes[1]));
            Assert.That(cluster.Nodes.Select(node => node.TableSizes["origins"]), Is.All.AtMost(50));
            Assert.That(cluster.Nodes.Select(node => node.All.ReceivedCount), Is.All.EqualTo(4 * Jobs));
            Assert.That(cluster.Simulation.Nodes.Select(node => node.All.LostCount), Is.All.Zero);
        }

        long RunJobs()
        {
            long before = counter.Total;
            for (int i = 0; i < Jobs; i++)
            {
                SimulatedNode job = cluster.Simulation.AddNode($"job{cluster.Simulation.Nodes.Count}");
                cluster.Run(0.5);
                job.All.Gossip("news", "text");
                cluster.Simulation.Schedule(TimeSpan.FromSeconds(lifeSeconds), crashes ? job.Crash : job.LeaveCluster);
                cluster.Run(4);
            }

            return (counter.Total - before) / Jobs;
        }
    }

    private sealed class GossipBytes : IInvariant
    {
        public string Name => "bytes of gossip";

        public long Total { get; private set; }

        public string? Observe(Observation observation)
        {
            Total += observation is MessageSent { Message: GossipEnvelope } sent ? sent.FrameBytes : 0;
            return null;
        }
    }
}
