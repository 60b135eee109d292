using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Strategies;

/// <summary>One of 20 nodes publishes, and leaves in the same moment: nobody can request anything from it.</summary>
public sealed class LeavingPublisherTests
{
    /// <summary>What a new publisher sends before it has any receipt.</summary>
    private const int FirstWindow = 8;
    private static readonly GroupName s_group = "farewell";

    private static IReadOnlyList<StrategyPromise> Promises => StrategyPromise.All;

    [Test]
    [Sweep]
    public void Members_should_get_what_a_node_published_before_it_left(
        [ValueSource(nameof(Promises))] StrategyPromise promise,
        [Values] bool leavesCluster,
        [Values(FirstWindow, FirstWindow + 2)] int rumorCount)
    {
        GroupGossipOptions options = new(promise.Strategy, Fanout.Constant(5));
        using Simulation simulation = new(3);
        IReadOnlyList<SimulatedNode> nodes = simulation.AddJoinedNodes(Enumerable.Range(0, 20).Select(i => $"n{i}"));
        SimulatedGroup[] groups = [.. nodes.Select(node => node.Join(s_group, options))];
        simulation.Run(TimeSpan.FromSeconds(5));
        int published = 0;
        for (int i = 0; i < rumorCount; i++)
        {
            groups[0].Gossip("last", "words"u8.ToArray(), _ => published++);
        }

        // An application awaits GossipAsync, too. A publication that still waits is refused when its node leaves.
        simulation.RunUntil(() => published == rumorCount, TimeSpan.FromSeconds(1));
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
            group => group.Received.Select(static rumor => rumor.Id).Distinct().Count() == rumorCount));
    }
}
