using NodeGroups;
using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>A cluster searches for a lost member at its address, where another node may listen by now.</summary>
public sealed class ForeignClusterTests
{
    private static readonly TimeSpan s_search = TimeSpan.FromMinutes(2);

    /// <summary>The seed nodes with which each node starts next.</summary>
    private readonly Dictionary<string, NodeAddress[]> _seeds = [];

    [SetUp]
    public void ForgetSeeds() => _seeds.Clear();

    [Test]
    public void Clusters_should_stay_apart_when_one_gets_the_address_of_a_member_of_the_other(
        [Values(0, 0.1, 30)] double secondsUntilReuse)
    {
        using Simulation simulation = Create();
        SimulatedNode[] ours = StartCluster(simulation, "ours", 3);
        SimulatedNode[] theirs = StartCluster(simulation, "theirs", 2);

        ours[2].Crash();
        simulation.Run(TimeSpan.FromSeconds(secondsUntilReuse));
        Restart(ours[2], theirs[0].Address);
        simulation.Run(s_search);

        AssertCluster(ours[..2]);
        AssertCluster([.. theirs, ours[2]]);
    }

    [Test]
    public void Node_that_waits_for_other_seed_nodes_should_not_be_taken_in()
    {
        using Simulation simulation = Create();
        SimulatedNode[] ours = StartCluster(simulation, "ours", 3);

        ours[2].Crash();
        simulation.Run(TimeSpan.FromSeconds(30));
        Restart(ours[2], new NodeAddress("10.9.9.9", 7400));
        simulation.Run(s_search);

        AssertCluster(ours[..2]);
    }

    [Test]
    public void Lone_node_at_the_address_of_a_lost_member_should_stay_outside(
        [Values(0, 0.1, 30, 1800)] double secondsUntilReuse, [Values] bool isItsOwnSeed, [Values(2, 3)] int members)
    {
        using Simulation simulation = Create();
        SimulatedNode[] ours = StartCluster(simulation, "ours", members);

        ours[^1].Crash();
        simulation.Run(TimeSpan.FromSeconds(secondsUntilReuse));
        Restart(ours[^1], isItsOwnSeed ? [ours[^1].Address] : []);
        simulation.Run(s_search);

        AssertCluster(ours[..^1]);
        AssertCluster([ours[^1]]);
    }

    [Test]
    public void Restarted_seed_node_without_seed_nodes_should_be_found([Values(0, 30, 1800)] double secondsUntilRestart)
    {
        using Simulation simulation = Create();
        SimulatedNode[] ours = StartCluster(simulation, "ours", 3);

        ours[0].Crash();
        simulation.Run(TimeSpan.FromSeconds(secondsUntilRestart));
        Restart(ours[0]);
        simulation.Run(TimeSpan.FromSeconds(5));

        AssertCluster(ours);
    }

    [Test]
    public void Restarted_member_should_be_found_if_its_seed_node_is_a_dead_one_of_ours()
    {
        using Simulation simulation = Create();
        SimulatedNode[] ours = StartCluster(simulation, "ours", 4);

        ours[0].Crash();
        ours[3].Crash();
        simulation.Run(TimeSpan.FromSeconds(30));
        Restart(ours[3], ours[0].Address);
        simulation.Run(s_search);

        AssertCluster(ours[1..]);
    }

    [Test]
    public void Halves_should_unite_although_all_their_members_were_replaced_during_the_cut()
    {
        using Simulation simulation = Create();
        SimulatedNode[] nodes = StartCluster(simulation, "ours", 5);
        nodes[0].Crash();
        simulation.Network.Partition(nodes[1..3], nodes[3..]);
        simulation.Run(s_search);

        for (int round = 0; round < 3; round++)
        {
            foreach ((int node, int seed) in new[] { (1, 2), (2, 1), (3, 4), (4, 3) })
            {
                nodes[node].LeaveCluster();
                simulation.Run(TimeSpan.FromSeconds(1));
                Restart(nodes[node], nodes[seed].Address);
                simulation.Run(TimeSpan.FromSeconds(5));
            }
        }

        simulation.Network.Heal();
        simulation.Run(s_search);

        AssertCluster(nodes[1..]);
    }

    [Test]
    public void Halves_should_unite_after_they_have_forgotten_the_records_of_each_other()
    {
        using Simulation simulation = new(1, new SimulationOptions
        {
            CheckInvariants = false,
            Membership = new() { TombstoneRetention = TimeSpan.FromMinutes(1) },
        });
        SimulatedNode[] nodes = StartCluster(simulation, "ours", 5);
        nodes[0].Crash();
        simulation.Network.Partition(nodes[1..3], nodes[3..]);
        simulation.Run(TimeSpan.FromMinutes(5));

        simulation.Network.Heal();
        simulation.Run(s_search);

        AssertCluster(nodes[1..]);
    }

    private static Simulation Create() => new(1, new SimulationOptions { CheckInvariants = false });

    private static void AssertCluster(SimulatedNode[] nodes) => Assert.That(
        nodes.Select(node => node.All.View.Members.Select(member => member.Id)),
        Is.All.EquivalentTo(nodes.Select(node => node.Id)));

    private SimulatedNode[] StartCluster(Simulation simulation, string prefix, int count)
    {
        List<SimulatedNode> nodes = [];
        for (int i = 0; i < count; i++)
        {
            string name = $"{prefix}-{i}";
            _seeds[name] = i == 0 ? [] : [nodes[0].Address];
            nodes.Add(simulation.AddNode(name, settings => settings with { Seeds = _seeds[name] }));
        }

        simulation.Run(TimeSpan.FromSeconds(5));
        return [.. nodes];
    }

    private void Restart(SimulatedNode node, params NodeAddress[] seeds)
    {
        _seeds[node.Name] = seeds;
        node.Restart();
    }
}
