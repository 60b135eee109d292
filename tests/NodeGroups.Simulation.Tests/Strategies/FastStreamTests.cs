using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Strategies;

/// <summary>One of 50 nodes publishes a rumor each millisecond.</summary>
public sealed class FastStreamTests
{
    private const int NodeCount = 50;
    private const int RumorCount = 1_000;

    [Test]
    [Sweep(IsLastCostly = true)]
    public void Every_member_should_get_every_rumor_once(
        [Values("tree", "plumtree", "ring", "push")] string strategy,
        [Values(0, 0.1)] double loss,
        [Values] bool areDead)
    {
        using Simulation simulation = new(7, new SimulationOptions
        {
            Strategy = new GroupGossipOptions(GossipStrategies.FromName(strategy)!, Fanout.Constant(5)),
        });
        IReadOnlyList<SimulatedNode> nodes =
            simulation.AddJoinedNodes(Enumerable.Range(0, NodeCount).Select(i => $"n{i}"));
        simulation.Run(TimeSpan.FromSeconds(5));
        simulation.Network.Loss = loss;
        SimulatedNode[] live = [.. nodes.Where((_, i) => !areDead || i % 10 != 9)];
        foreach (SimulatedNode dead in nodes.Except(live))
        {
            dead.Crash();
        }

        Publish(nodes[0], simulation);
        MonotonicTime last = simulation.Now;
        simulation.RunUntil(
            () => live.All(static node => node.All.ReceivedCount == RumorCount), TimeSpan.FromSeconds(30));
        TestContext.Out.WriteLine(
            $"everywhere {(simulation.Now - last).TotalSeconds:F2} s after the last, "
            + $"{PerDelivery(nodes, static counters => counters.PayloadsSent):F2} payloads and "
            + $"{PerDelivery(nodes, static counters => counters.GossipControlsSent):F2} other messages a delivery");
        Assert.That(live, Has.All.Matches<SimulatedNode>(
            static node => node.All.Received.Select(static rumor => rumor.Id).Distinct().Count() == RumorCount));
    }

    [Test]
    [Sweep]
    public void Runs_of_several_publishers_should_arrive_whole_in_few_frames(
        [Values("auto", "broadcast", "tree", "plumtree", "ring", "push")] string strategy,
        [Values(0, 0.05)] double loss)
    {
        const int Published = 9_000;
        using Simulation simulation = new(9, new SimulationOptions
        {
            Strategy = new GroupGossipOptions(GossipStrategies.FromName(strategy)!, Fanout.Constant(3)),
            Gossip = new GossipSettings { RetainedRumorsLimit = 2048 },
        });
        IReadOnlyList<SimulatedNode> nodes = simulation.AddJoinedNodes(
            Enumerable.Range(0, 10).Select(i => $"n{i}"), static settings => settings with { RunBytes = 3072 });
        simulation.Run(TimeSpan.FromSeconds(5));
        simulation.Network.Loss = loss;

        for (int i = 0; i < Published; i++)
        {
            nodes[i % 3].All.Gossip($"topic{i / 500}", $"text {i}");
        }

        simulation.Run(TimeSpan.FromSeconds(30));

        Assert.That(nodes.Select(static node => node.All.ReceivedCount), Is.All.EqualTo(Published));
        Assert.That(
            nodes.Sum(static node => node.Counters.MessagesSent - node.Counters.GossipControlsSent),
            Is.LessThan(nodes.Sum(static node => node.Counters.PayloadsSent) / 2));
    }

    [TestCase("tree")]
    [TestCase("plumtree")]
    [Category("Slow")]
    [Sweep(IsLastCostly = true)]
    public void Few_rumors_should_be_announced(string strategy)
    {
        using Simulation simulation = new(8, new SimulationOptions
        {
            Strategy = new GroupGossipOptions(GossipStrategies.FromName(strategy)!, Fanout.Constant(5)),
        });
        IReadOnlyList<SimulatedNode> nodes =
            simulation.AddJoinedNodes(Enumerable.Range(0, NodeCount).Select(i => $"n{i}"));
        simulation.Run(TimeSpan.FromSeconds(5));
        Publish(nodes[0], simulation); // Until then, Plumtree has found its tree.
        double others = PerDelivery(nodes, static counters => counters.GossipControlsSent);
        double payloads = PerDelivery(nodes, static counters => counters.PayloadsSent);
        Publish(nodes[0], simulation);
        others = PerDelivery(nodes, static counters => counters.GossipControlsSent) - others;
        payloads = PerDelivery(nodes, static counters => counters.PayloadsSent) - payloads;
        Assert.That(others, Is.LessThan(1));
        Assert.That(payloads, Is.LessThan(1.2));
    }

    private static void Publish(SimulatedNode origin, Simulation simulation)
    {
        for (int i = 0; i < RumorCount; i++)
        {
            origin.All.Gossip("stream", "text");
            simulation.Run(TimeSpan.FromMilliseconds(1));
        }
    }

    private static double PerDelivery(IEnumerable<SimulatedNode> nodes, Func<NodeCounters, long> count) =>
        nodes.Sum(node => count(node.Counters)) / (double)(RumorCount * NodeCount);
}
