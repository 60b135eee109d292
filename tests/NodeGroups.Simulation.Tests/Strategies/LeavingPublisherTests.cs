using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Strategies;

/// <summary>One of 20 nodes publishes, and leaves in the same moment: nobody can request anything from it.</summary>
public sealed class LeavingPublisherTests
{
    private const int RumorCount = 10;
    private static readonly GroupName s_group = "farewell";

    private static IReadOnlyList<StrategyPromise> Promises => StrategyPromise.All;

    [Test]
    [Sweep]
    public void Members_should_get_what_a_node_published_before_it_left(
        [ValueSource(nameof(Promises))] StrategyPromise promise, [Values] bool leavesCluster)
    {
        GroupGossipOptions options = new(promise.Strategy, Fanout.Constant(5));
        using Simulation simulation = new(3, new SimulationOptions());
        IReadOnlyList<SimulatedNode> nodes = simulation.AddJoinedNodes(Enumerable.Range(0, 20).Select(i => $"n{i}"));
        SimulatedGroup[] groups = [.. nodes.Select(node => node.Join(s_group, options))];
        simulation.Run(TimeSpan.FromSeconds(5));
        for (int i = 0; i < RumorCount; i++)
        {
            groups[0].Gossip("last", "words");
        }

        if (leavesCluster)
        {
            nodes[0].LeaveCluster();
        }
        else
        {
            nodes[0].Leave(s_group);
        }

        simulation.Run(TimeSpan.FromSeconds(5));
        Assert.That(groups[1..], Has.All.Matches<SimulatedGroup>(
            static group => group.Received.Select(static rumor => rumor.Id).Distinct().Count() == RumorCount));
    }
}
