using NodeGroups.Simulation;
using SimulationTests.Hours;

namespace SimulationTests;

/// <summary>The simulator opens, closes and counts connections as the TCP transport does.</summary>
public sealed class ConnectionTests
{
    [Test]
    public void Connections_should_open_once_and_end_with_their_process()
    {
        using Simulation simulation = new(seed: 1);
        SimulatedNode[] nodes = TestNodes.Start(simulation, 4);
        simulation.Run(TimeSpan.FromMinutes(10));
        Assert.That(simulation.Coverage.ConnectionsOpened, Is.EqualTo(6));

        nodes[3].Crash();

        Assert.That(nodes.Select(node => node.Connections), Is.EqualTo([2, 2, 2, 0]));
    }

    [Test]
    public void Connections_of_calls_should_close_soon_beyond_32_and_the_others_after_five_minutes()
    {
        using Simulation simulation = new(seed: 1, new SimulationOptions { CheckInvariants = false });
        SimulatedNode[] nodes = TestNodes.Start(simulation, 50);
        Array.ForEach(nodes, node => nodes[1].Call(node, "any"));
        List<int> counts = [];

        foreach (int seconds in (int[])[1, 30, 330])
        {
            simulation.Run(TimeSpan.FromSeconds(seconds));
            counts.Add(nodes[1].Connections);
        }

        Assert.That(counts[..2], Is.EqualTo([49, 32]));
        Assert.That(counts[2], Is.InRange(5, 8));
    }
}
