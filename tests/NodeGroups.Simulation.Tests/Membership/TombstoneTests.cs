using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>Those who are gone are forgotten in time, and meanwhile cost the others nothing.</summary>
public sealed class TombstoneTests
{
    private static readonly MembershipSettings Forgetful = new() { TombstoneRetention = TimeSpan.FromMinutes(2) };

    [Test]
    public void Ended_processes_should_be_forgotten_by_all_after_the_retention()
    {
        using Simulation simulation = new(1, new SimulationOptions { Membership = Forgetful });
        SimulatedNode[] nodes = TestNodes.Start(simulation, 10);
        for (int i = 0; i < 20; i++)
        {
            simulation.Run(TimeSpan.FromSeconds(6));
            nodes[1 + (i % 9)].Restart();
        }

        simulation.Run(TimeSpan.FromSeconds(10));
        Assert.That(nodes[0].TableSizes["members"], Is.GreaterThan(20), "old news must not revive them for a while");
        simulation.Run(TimeSpan.FromMinutes(4));
        Assert.That(nodes.Select(node => node.TableSizes["members"]), Is.All.EqualTo(10));
    }

    [Test]
    public void Join_should_cost_the_same_however_many_have_left()
    {
        using Simulation simulation = new(1);
        SyncBytes syncs = new();
        simulation.Invariants.Add(syncs);
        TestNodes.Start(simulation, 5);
        long first = CostOfJoin();
        for (int i = 0; i < 50; i++)
        {
            CostOfJoin();
        }

        Assert.That(CostOfJoin(), Is.LessThan(2 * first));

        long CostOfJoin()
        {
            long before = syncs.Total;
            SimulatedNode node = simulation.AddNode("passer-by");
            simulation.RunUntil(() => node.HasJoined, TimeSpan.FromSeconds(5));
            long cost = syncs.Total - before;
            node.LeaveCluster();
            simulation.Run(TimeSpan.FromSeconds(1));
            return cost;
        }
    }

    /// <summary>No seed node is left to bring the halves together.</summary>
    [TestCase(2, 1)]
    [TestCase(4, 1)]
    [TestCase(10, 2)]
    public void Cut_longer_than_the_retention_should_heal_without_a_seed_node(int count, int seed)
    {
        using Simulation simulation =
            new((ulong)seed, new SimulationOptions { Membership = Forgetful });
        SimulatedNode[] nodes = TestNodes.Start(simulation, count + 1);
        nodes[0].Crash();
        simulation.Run(TimeSpan.FromSeconds(10));
        simulation.Network.Partition(nodes[1..(1 + (count / 2))], nodes[(1 + (count / 2))..]);
        simulation.Run(TimeSpan.FromMinutes(10));
        Assert.That(nodes[1].All.View.Members, Has.Count.EqualTo(count / 2));
        simulation.Network.Heal();
        simulation.RunUntil(() => TestNodes.AreWhole(nodes), TimeSpan.FromMinutes(5));
    }

    private sealed class SyncBytes : IInvariant
    {
        public string Name => "counts the bytes of syncs";

        public long Total { get; private set; }

        public string? Observe(Observation observation)
        {
            Total += observation is MessageSent { Message: Sync } sent ? sent.FrameBytes : 0;
            return null;
        }

        public string? Check(MonotonicTime now) => null;
    }
}
