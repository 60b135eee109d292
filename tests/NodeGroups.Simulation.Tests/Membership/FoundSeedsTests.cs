using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;
using SimulationTests.Hours;

namespace SimulationTests.Starts;

/// <summary>Nodes that find each other as a headless service of Kubernetes lists them: the started ones, each itself
/// included, and some that are gone.</summary>
public sealed class FoundSeedsTests
{
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(20);

    [Test]
    public void Nodes_should_become_one_cluster(
        [Range(1, 5)] int count, [Values(0, 1, 8)] int gone, [Values] bool isLate)
    {
        for (ulong seed = 1; seed <= 8; seed++)
        {
            using Simulation simulation = new(seed);
            DeterministicRandom random = simulation.CreateRandom("delays");
            for (int i = 0; i < count; i++)
            {
                simulation.AddNode($"n{i}", own => own with { Seeds = [], AwaitsSeeds = true });
                Find(simulation, isLate ? 0 : i + 1, gone, random.NextTimeSpan(TimeSpan.Zero, LongestDelay));
            }

            Find(simulation, count, gone, TimeSpan.FromSeconds(40));
            Assert.That(simulation.Nodes.Select(node => node.HasJoined), Is.All.True);
            Assert.That(TestNodes.AreWhole(simulation.Nodes), Is.True);
        }
    }

    [Test]
    public void Node_for_which_nothing_is_found_should_not_start_a_cluster()
    {
        using Simulation simulation = new(1);
        SimulatedNode node = simulation.AddNode("n0", own => own with { Seeds = [], AwaitsSeeds = true });
        simulation.Run(TimeSpan.FromMinutes(10));
        Assert.That(node.HasJoined, Is.False);
    }

    /// <summary>Gives each node the same list each second.</summary>
    private static void Find(Simulation simulation, int listed, int gone, TimeSpan duration)
    {
        NodeAddress[] seeds =
        [
            .. simulation.Nodes.Take(listed).Select(node => node.Address),
            .. Enumerable.Range(100, listed > 0 ? gone : 0).Select(place => new NodeAddress($"10.0.0.{place}", 7400)),
        ];
        for (MonotonicTime end = simulation.Now + duration; simulation.Now < end;)
        {
            foreach (SimulatedNode node in simulation.Nodes)
            {
                node.Execute(new SetSeeds(seeds));
            }

            simulation.Run(TimeSpan.FromSeconds(1));
        }
    }
}
