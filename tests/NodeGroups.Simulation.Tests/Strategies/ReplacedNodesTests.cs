using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Strategies;

/// <summary>Six nodes publish fast streams. Nodes of another version replace them one by one, and then nodes of the
/// former version replace those.</summary>
public sealed class ReplacedNodesTests
{
    private static readonly GroupName s_group = new("readers");

    [Test]
    [Sweep(IsLastCostly = true)]
    public void Every_member_should_get_every_rumor([Values("tree", "ring")] string strategy, [Values(1, 2)] int seed)
    {
        GroupGossipOptions present = new(GossipStrategies.FromName(strategy)!, Fanout.Constant(3));
        GroupGossipOptions former = present with
        {
            Strategy = GossipStrategies.Custom("former", () => new FormerVersion(present.Strategy.Create())),
        };
        using Simulation simulation = TestSimulation.Create((ulong)seed);
        Queue<SimulatedNode> running = [];
        Dictionary<SimulatedNode, int> known = [];
        HashSet<SimulatedNode> newer = [];
        simulation.Network.IsIgnored = (node, message) => message is ReceiptRequest && !newer.Contains(node);
        for (int i = 0; i < 20; i++)
        {
            SimulatedNode node = simulation.AddNode($"n{i}");
            newer.UnionWith(i is >= 6 and < 12 ? [node] : []);
            node.Join(s_group, newer.Contains(node) ? present : former);
            running.Enqueue(node);
            Publish(simulation, running, 170);
            known[node] = node.Group(s_group).Received.Count;
            if (running.Count > 6)
            {
                SimulatedNode old = running.Dequeue();
                int end = old.Group(s_group).Received.Count;
                Publish(simulation, running, 250); // Repair brings what is on its way.
                Assert.That(FindMissing(old.Group(s_group).Received, known[old], end), Is.Empty, old.Name);
                old.LeaveCluster();
                Publish(simulation, running, 10);
                old.Crash();
            }
        }
    }

    /// <summary>Finds the rumors that did not come although later ones of their origins did, before the end.</summary>
    private static List<RumorId> FindMissing(IReadOnlyList<ReceivedRumor> received, int start, int end)
    {
        HashSet<RumorId> all = [.. received.Select(static rumor => rumor.Id)];
        List<RumorId> missing = [];
        foreach (IGrouping<NodeId, RumorId> origin in
            received.Take(end).Skip(start).Select(static rumor => rumor.Id).GroupBy(static id => id.Origin))
        {
            RumorId first = origin.First();
            ulong last = origin.Max(static id => id.Sequence);
            for (ulong sequence = first.Sequence; sequence < last; sequence++)
            {
                RumorId id = first with { Sequence = sequence };
                missing.AddRange(all.Contains(id) ? [] : [id]);
            }
        }

        return missing;
    }

    private static void Publish(Simulation simulation, IReadOnlyCollection<SimulatedNode> publishers, int times)
    {
        for (int i = 0; i < times; i++)
        {
            foreach (SimulatedNode node in publishers)
            {
                node.Group(s_group).Gossip("stream", "text");
                simulation.Run(TimeSpan.FromMilliseconds(1));
            }
        }
    }

    /// <summary>A strategy of version 0.1, which knows no blocks.</summary>
    private sealed class FormerVersion(IGossipStrategy strategy) : IGossipStrategy
    {
        public void OnRumor(in RumorHeader rumor, IGossipContext context) =>
            strategy.OnRumor(rumor with { Route = rumor.Route & 0x1FF }, context);

        public void OnMessage(NodeId from, in GossipMessage message, IGossipContext context) =>
            strategy.OnMessage(from, message, context);

        public void OnRound(IGossipContext context) => strategy.OnRound(context);
    }
}
