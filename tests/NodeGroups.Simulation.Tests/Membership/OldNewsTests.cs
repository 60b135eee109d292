using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>Members that missed what others know: it is corrected at once, not by the next sync.</summary>
public sealed class OldNewsTests
{
    [Test]
    public void Death_should_be_taken_back_at_once_where_the_objection_was_missed(
        [Values(5, 30)] int count, [Values(2, 4, 5)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = TestNodes.Start(simulation, count);
        SimulatedNode accused = nodes[^2];
        SimulatedNode deaf = nodes[^1];
        simulation.Network.Partition([accused], nodes);
        TimeSpan limit = TimeSpan.FromMinutes(1);
        simulation.RunUntil(() => nodes.Count(node => node.All.View.Contains(accused.Id)) == 1, limit);
        simulation.Network.Heal();
        simulation.Network.PartitionOneWay(nodes[..^1], [deaf]);
        simulation.RunUntil(() => nodes[..^1].All(node => node.All.View.Contains(accused.Id)), limit);
        simulation.Run(TimeSpan.FromSeconds(2));
        simulation.Network.Heal();
        simulation.RunUntil(() => deaf.All.View.Contains(accused.Id), TimeSpan.FromSeconds(1));
    }

    [Test]
    [Sweep(IsLastCostly = true)]
    public void Members_that_reach_each_other_only_through_others_should_not_be_missed_for_long(
        [Range(1, 3)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = TestNodes.Start(simulation, 10);
        simulation.Run(TimeSpan.FromSeconds(5));
        DeterministicRandom random = simulation.CreateRandom("pairs");
        HashSet<(int, int)> cut = [];
        while (cut.Count < 14)
        {
            (int one, int other) = (random.NextInt32(nodes.Length), random.NextInt32(nodes.Length));
            if (one < other && cut.Add((one, other)))
            {
                simulation.Network.Partition([nodes[one]], [nodes[other]]);
            }
        }

        for (int i = 0; i < 240; i++)
        {
            simulation.Run(TimeSpan.FromSeconds(5));
            simulation.RunUntil(() => TestNodes.AreWhole(nodes), TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>Each change of its groups raises its incarnation, and others believe no absurd step.
    /// <c>HearsayTests</c> has the same return without the changes.</summary>
    [Test]
    [Soak]
    public void Member_whose_groups_changed_a_million_times_while_it_was_cut_off_should_return()
    {
        using Simulation simulation = new(1, new SimulationOptions { CheckInvariants = false });
        SimulatedNode[] nodes = TestNodes.Start(simulation, 3);
        simulation.Network.Partition([nodes[2]], nodes[..2]);
        simulation.RunUntil(() => !nodes[0].All.View.Contains(nodes[2].Id), TimeSpan.FromMinutes(1));
        JoinGroup join = new(new GroupName("session"), GroupGossipOptions.Default);
        LeaveGroup leave = new(join.Group);
        for (int i = 0; i < 530_000; i++)
        {
            nodes[2].Execute(join);
            nodes[2].Execute(leave);
        }

        simulation.Network.Heal();
        simulation.RunUntil(() => TestNodes.AreWhole(nodes), TimeSpan.FromMinutes(1));
    }

    /// <summary>One member knows a newer record of the former process than the others: it was cut off with
    /// it.</summary>
    [Test]
    public void Restarted_process_should_not_see_its_predecessor([Range(1, 3)] int seed)
    {
        using Simulation simulation =
            new((ulong)seed, new SimulationOptions { EvidenceSignals = false });
        SimulatedNode[] nodes = TestNodes.Start(simulation, 8);
        SimulatedNode restarted = nodes[6];
        simulation.Run(TimeSpan.FromSeconds(5));
        simulation.Network.Partition(nodes[6..], nodes[..6]);
        restarted.Join("g");
        simulation.Run(TimeSpan.FromSeconds(0.4));
        NodeId former = restarted.Id;
        restarted.Crash();
        simulation.Network.Heal();
        restarted.Restart();
        simulation.RunUntil(() => !nodes[0].All.View.Contains(former), TimeSpan.FromSeconds(5));
        for (int i = 0; i < 100; i++)
        {
            simulation.Run(TimeSpan.FromSeconds(0.1));
            Assert.That(nodes[..7].Where(node => node.All.View.Contains(former)), Is.Empty);
        }

        Assert.That(TestNodes.AreWhole(nodes), Is.True);
    }

    [Test]
    public void Survivors_should_soon_find_those_that_started_again_together(
        [Range(1, 3)] int seed, [Values(0.05, 5)] double absence)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = TestNodes.Start(simulation, 12);
        simulation.Run(TimeSpan.FromSeconds(5));
        foreach (SimulatedNode node in nodes[..10])
        {
            node.Crash();
        }

        simulation.Run(TimeSpan.FromSeconds(absence));
        foreach (SimulatedNode node in nodes[..10])
        {
            node.Restart();
        }

        simulation.RunUntil(() => TestNodes.AreWhole(nodes), TimeSpan.FromSeconds(3));
    }
}
