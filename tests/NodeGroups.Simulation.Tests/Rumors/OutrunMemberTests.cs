using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>A stream that displaces all retained rumors in the time that a few attempts to fetch one need.</summary>
public sealed class OutrunMemberTests
{
    private const int RumorCount = 10_000;

    [Test]
    [Category("Slow")]
    public void A_fast_publisher_should_wait_for_members_that_still_fetch_rumors(
        [Values("broadcast", "push", "ring", "tree")] string strategy)
    {
        using Simulation simulation = new(3, new SimulationOptions
        {
            Strategy = new GroupGossipOptions(GossipStrategies.FromName(strategy)!, Fanout.Constant(4)),
            Gossip = new GossipSettings { RetainedRumorsLimit = 1024, WindowSize = 1024 },
        });
        simulation.Network.Latency = new Latency(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(4));
        IReadOnlyList<SimulatedNode> nodes = simulation.AddJoinedNodes(Enumerable.Range(0, 10).Select(i => $"n{i}"));
        simulation.Run(TimeSpan.FromSeconds(5));
        simulation.Network.Loss = 0.005;
        for (int i = 0; i < RumorCount; i++)
        {
            nodes[0].All.Gossip("stream", "text");
            simulation.Run(TimeSpan.FromMilliseconds(0.2));
        }

        simulation.Network.Loss = 0;
        simulation.Run(TimeSpan.FromSeconds(15));
        Assert.That(nodes.Select(static node => node.Counters.RumorsLost), Is.All.Zero);
        Assert.That(nodes.Select(static node => node.All.ReceivedCount), Is.All.EqualTo(RumorCount));
    }
}
