using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>Nodes join a running cluster. What they get must not depend on its size.</summary>
public sealed class LateJoinTests
{
    [Test]
    [Sweep(IsLastCostly = true)]
    public void New_members_should_get_the_messages_of_the_last_minute_at_once([Values(30, 90, 110, 300)] int count)
    {
        const int Messages = 11;
        using Simulation simulation = new(1, new SimulationOptions { CheckInvariants = false });
        SimulatedNode[] nodes = [.. Enumerable.Range(0, count).Select(i => simulation.AddNode($"n{i}"))];
        simulation.Run(TimeSpan.FromSeconds(30));
        for (int i = 0; i < Messages; i++)
        {
            nodes[^1].All.Gossip("news", $"{i}");
            simulation.Run(TimeSpan.FromSeconds(5));
        }

        SimulatedNode[] joining = [simulation.AddNode("late-1"), simulation.AddNode("late-2")];
        simulation.Run(TimeSpan.FromSeconds(2));

        Assert.That(joining.Select(node => node.All.Received.Count), Is.All.EqualTo(Messages));
    }

    [Test]
    [Soak]
    public void Kill_after_any_join_should_be_known_as_soon([Values(2, 27, 60)] int joining, [Values(0.5, 2, 5, 11)] double seconds) =>
        Kill_right_after_a_join_should_be_known_to_all_within_half_a_second(joining, seconds);

    [TestCase(2, 0.5)]
    [TestCase(27, 5)]
    [TestCase(60, 2)]
    [Sweep(HasDistinctCases = true)]
    public void Kill_right_after_a_join_should_be_known_to_all_within_half_a_second(int joining, double seconds)
    {
        using Simulation simulation = new(1, new SimulationOptions { CheckInvariants = false });
        SimulatedNode[] old = [.. Enumerable.Range(0, 80).Select(i => simulation.AddNode($"old-{i}"))];
        simulation.Run(TimeSpan.FromSeconds(30));
        SimulatedNode[] late = [.. Enumerable.Range(0, joining).Select(i => simulation.AddNode($"late-{i}"))];
        simulation.Run(TimeSpan.FromSeconds(seconds));

        old[^1].Crash();
        simulation.Run(TimeSpan.FromSeconds(0.5));

        Assert.That(
            old[..^1].Concat(late).Where(node => node.All.View.Contains(old[^1].Id)).Select(node => node.Name),
            Is.Empty);
    }

    [Test]
    [Category("Slow")]
    public void Replacement_by_quarters_should_delay_neither_a_message_nor_the_news_of_a_silent_crash()
    {
        using Simulation simulation = new(1, new SimulationOptions { CheckInvariants = false });
        SimulatedNode seed = simulation.AddNode("seed");
        SimulatedNode[] old = [.. Enumerable.Range(0, 108).Select(i => simulation.AddNode($"old-{i}"))];
        simulation.Run(TimeSpan.FromSeconds(30));
        int published = 0;
        foreach (SimulatedNode[] quarter in old.Chunk(27))
        {
            SimulatedNode[] next = [.. quarter.Select(node => simulation.AddNode($"after-{node.Name}"))];
            simulation.Run(TimeSpan.FromMilliseconds(10));
            quarter[0].All.Gossip("news", $"{++published}");
            simulation.Run(TimeSpan.FromSeconds(2));
            Assert.That(next.Select(node => node.All.Received.Count), Is.All.EqualTo(published));
            Array.ForEach(quarter, node => node.LeaveCluster());
            simulation.Run(TimeSpan.FromSeconds(1));
        }

        SimulatedNode silent = simulation.Nodes[^1];
        simulation.Network.Partition([silent], [.. simulation.Nodes.Except([silent])]);
        silent.Crash();
        simulation.Run(TimeSpan.FromSeconds(16));

        Assert.That(seed.All.View.Members, Has.Count.EqualTo(108));
        Assert.That(TestNodes.AreWhole(simulation.Nodes), Is.True);
    }
}
