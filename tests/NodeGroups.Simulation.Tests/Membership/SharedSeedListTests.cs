using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;
using SimulationTests.Hours;

namespace SimulationTests.Starts;

/// <summary>Nodes that all have the same list of seed nodes become one cluster, whoever starts when.</summary>
public sealed class SharedSeedListTests
{
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(60);

    /// <summary>Each set of places in the order of starting that the seed nodes can have.</summary>
    [Test]
    public void Nodes_should_become_one_cluster_in_any_order([Range(1, 5)] int count, [Values] bool isCut)
    {
        for (int seeds = 1; seeds < 1 << count; seeds++)
        {
            using Simulation simulation = new((ulong)seeds);
            NodeAddress[] list = [.. Enumerable.Range(0, count)
                .Where(place => (seeds & (1 << place)) != 0)
                .Select(place => new NodeAddress($"10.0.0.{place}", 7400))];
            List<SimulatedNode> nodes = [];
            DeterministicRandom random = simulation.CreateRandom("delays");
            for (int place = 0; place < count; place++)
            {
                Start(simulation, nodes, list, isCut);
                simulation.Run(random.NextTimeSpan(TimeSpan.Zero, LongestDelay));
            }

            simulation.Network.Heal();
            simulation.RunUntil(() => TestNodes.AreWhole(nodes), TimeSpan.FromSeconds(30));
            Assert.That(nodes.Select(node => node.HasJoined), Is.All.True);
        }
    }

    /// <summary>Starts a node. In a cut network it reaches each second one only, from its first message on.</summary>
    private static void Start(Simulation simulation, List<SimulatedNode> nodes, NodeAddress[] seeds, bool isCut)
    {
        simulation.Network.Loss = isCut ? 1 : 0;
        nodes.Add(simulation.AddNode($"n{nodes.Count}", own => own with { Seeds = seeds }));
        simulation.Network.Loss = 0;
        if (isCut)
        {
            simulation.Network.Partition(
                [.. nodes.Where(node => node.Index % 2 == 0)], [.. nodes.Where(node => node.Index % 2 == 1)]);
        }
    }
}
