using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Strategies;

/// <summary>Comparisons between members when others join, and the losses that these reveal.</summary>
public sealed class ComparisonTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly GroupName Orders = new("orders");

    [Test]
    public void Joining_node_should_compare_by_itself_and_cost_the_others_little()
    {
        using Simulation simulation = new(1);
        Digests digests = new();
        simulation.Invariants.Add(digests);
        GroupName[] groups = [.. Enumerable.Range(0, 20).Select(i => new GroupName($"g{i}"))];
        SimulatedNode[] nodes = [.. simulation.AddJoinedNodes(Enumerable.Range(0, 20).Select(i => $"n{i}"))];
        JoinAll(nodes);
        simulation.Run(5 * Second);
        Array.ForEach(groups, group => nodes[3].Group(group).Gossip("news", "text"));
        simulation.Run(25 * Second);
        SimulatedNode newcomer = simulation.AddNode("newcomer");
        JoinAll([newcomer]);
        digests.SentBy.Clear();
        simulation.Run(2 * Second);

        Assert.That(groups.Select(group => newcomer.Group(group).ReceivedCount), Is.All.EqualTo(1));
        digests.SentBy.Remove(newcomer.Address, out int own);
        Assert.That(digests.SentBy.Values.Sum() / nodes.Length, Is.LessThan(groups.Length), "digests of each other");
        Assert.That(own / groups.Length, Is.InRange(1, 25), "digests of the newcomer in each group");

        void JoinAll(SimulatedNode[] joining) =>
            Array.ForEach(joining, node => Array.ForEach(groups, group => node.Join(group)));
    }

    [Test]
    public void Merged_clusters_should_count_nothing_as_lost_that_was_before_their_time([Values(1, 2)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = StartTwoClusters(simulation);
        PublishMany(simulation);
        simulation.Run(62 * Second);
        PublishMany(simulation);
        SimulatedNode between = Merge(simulation);
        simulation.Run(60 * Second);
        Assert.That(nodes.Select(node => node.Group(Orders).View.Members.Count), Is.All.EqualTo(13));
        Assert.That(simulation.Nodes.Sum(node => node.Counters.RumorsLost), Is.Zero);
        Assert.That(between.Group(Orders).ReceivedCount, Is.EqualTo(500), "what was retained when it came");
    }

    /// <summary>A member has only the newest message of an origin, and so it may be the first to name that
    /// origin.</summary>
    [Test]
    public void Old_messages_should_not_count_as_lost_when_new_ones_come_while_clusters_merge([Range(1, 3)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        StartTwoClusters(simulation);
        PublishMany(simulation);
        simulation.Run(62 * Second);
        Merge(simulation);
        for (int i = 0; i < 5; i++)
        {
            Publish(simulation);
            simulation.Run(Second / 10);
        }

        simulation.Run(60 * Second);
        Assert.That(simulation.Nodes.Sum(node => node.Counters.RumorsLost), Is.Zero);
    }

    [Test]
    public void New_nodes_that_have_found_each_other_first_should_count_no_old_message_as_lost([Range(1, 3)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] running = StartCluster(simulation);
        simulation.Run(5 * Second);
        running[1].Group(Orders).Gossip("order", "expires");
        simulation.Run(62 * Second);
        running[1].Group(Orders).Gossip("order", "is kept");

        SimulatedNode[] started = StartCluster(simulation);
        simulation.Run(Second);
        Merge(simulation);
        simulation.Run(30 * Second);

        Assert.That(started.Select(node => (node.Group(Orders).ReceivedCount, node.Counters.RumorsLost)), Is.All.EqualTo((1, 0)));
    }

    [Test]
    public void Member_that_was_cut_off_should_count_its_loss_though_the_origin_is_silent([Range(1, 4)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = [.. simulation.AddJoinedNodes(Enumerable.Range(0, 5).Select(i => $"n{i}"))];
        simulation.Run(5 * Second);
        nodes[1].All.Gossip("news", "before");
        simulation.Run(5 * Second);
        simulation.Network.Partition([nodes[4]], nodes[..4]);
        for (int i = 0; i < 10; i++)
        {
            nodes[1].All.Gossip("news", "meanwhile");
        }

        simulation.Run(90 * Second);
        simulation.Network.Heal();
        simulation.RunUntil(() => nodes[4].Counters.RumorsLost == 10, 30 * Second);
        simulation.Run(60 * Second);
        Assert.That(nodes.Sum(node => node.Counters.RumorsLost), Is.EqualTo(10));
    }

    [Test]
    public void Sides_of_a_cut_should_exchange_what_is_retained_at_once([Range(1, 3)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = [.. simulation.AddJoinedNodes(Enumerable.Range(0, 9).Select(i => $"n{i}"))];
        simulation.Run(5 * Second);
        simulation.Network.Partition(nodes[..4], nodes[4..]);
        simulation.Run(25 * Second);
        nodes[0].All.Gossip("news", "of one side");
        nodes[8].All.Gossip("news", "of the other");
        simulation.Run(15 * Second);
        simulation.Network.Heal();
        simulation.RunUntil(() => nodes.All(node => node.All.View.Members.Count == nodes.Length), 60 * Second);
        simulation.RunUntil(() => nodes.All(node => node.All.ReceivedCount == 2), 2 * Second);
    }

    /// <summary>Starts two clusters of six nodes that have a group of the same name.</summary>
    private static SimulatedNode[] StartTwoClusters(Simulation simulation)
    {
        SimulatedNode[] nodes = [.. StartCluster(simulation), .. StartCluster(simulation)];
        simulation.Run(5 * Second);
        return nodes;
    }

    private static SimulatedNode[] StartCluster(Simulation simulation)
    {
        SimulatedNode[] nodes = new SimulatedNode[6];
        for (int i = 0; i < nodes.Length; i++)
        {
            NodeAddress[] seeds = i == 0 ? [] : [nodes[0].Address];
            nodes[i] = simulation.AddNode($"n{simulation.Nodes.Count}", own => own with { Seeds = seeds });
            nodes[i].Join(Orders);
        }

        return nodes;
    }

    /// <summary>Adds a node that joins both clusters.</summary>
    private static SimulatedNode Merge(Simulation simulation)
    {
        NodeAddress[] seeds = [simulation.Nodes[0].Address, simulation.Nodes[6].Address];
        SimulatedNode between = simulation.AddNode("between", own => own with { Seeds = seeds });
        between.Join(Orders);
        return between;
    }

    private static void PublishMany(Simulation simulation)
    {
        for (int i = 0; i < 250; i++)
        {
            Publish(simulation);
            simulation.Run(Second / 50);
        }
    }

    private static void Publish(Simulation simulation)
    {
        simulation.Nodes[1].Group(Orders).Gossip("order", "text");
        simulation.Nodes[7].Group(Orders).Gossip("order", "text");
    }

    private sealed class Digests : IInvariant
    {
        public string Name => "counts digests";

        public Dictionary<NodeAddress, int> SentBy { get; } = [];

        public string? Observe(Observation observation)
        {
            if (observation is MessageSent { Message: GossipDigest } sent)
            {
                SentBy[sent.From.Address] = SentBy.GetValueOrDefault(sent.From.Address) + 1;
            }

            return null;
        }

        public string? Check(MonotonicTime now) => null;
    }
}
