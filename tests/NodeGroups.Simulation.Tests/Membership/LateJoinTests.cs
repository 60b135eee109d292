using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>Two nodes join a cluster that rests. What they get must not depend on its size.</summary>
public sealed class LateJoinTests
{
    [Test]
    [Sweep]
    public void New_members_should_get_the_messages_of_the_last_minute_at_once([Values(30, 90, 110, 300)] int count)
    {
        const int Messages = 11;
        using Simulation simulation = new(1, new SimulationOptions { CheckInvariants = false, UseRuns = true });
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
}
