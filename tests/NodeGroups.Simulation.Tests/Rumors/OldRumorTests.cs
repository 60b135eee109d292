using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Hours;

/// <summary>A rumor ends when its retention is over, however many processes start meanwhile.</summary>
public sealed class OldRumorTests
{
    private static readonly TimeSpan Retention = new GossipSettings().Retention;

    [Test]
    public void Rumor_whose_readers_crash_and_restart_should_reach_no_member_after_its_retention([Range(1, 3)] int seed)
    {
        using Simulation simulation = new((ulong)seed);
        SimulatedNode[] nodes = TestNodes.Start(simulation, 6);
        DeterministicRandom random = simulation.CreateRandom("crashes");
        int crashes = 0;
        foreach (SimulatedNode reader in nodes[1..])
        {
            reader.All.OnRumor = _ => simulation.Schedule(
                random.NextTimeSpan(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(15)),
                () =>
                {
                    crashes++;
                    reader.Crash();
                    simulation.Schedule(TimeSpan.FromSeconds(2), reader.Restart);
                });
        }

        MonotonicTime published = simulation.Now;
        nodes[0].All.Gossip("work", "that ends its reader");
        simulation.Run(TimeSpan.FromMinutes(10));
        Assert.That(crashes, Is.GreaterThan(5), "restarted readers got it again while it was retained");
        Assert.That(LastReception(nodes) - published, Is.LessThan(Retention + TimeSpan.FromSeconds(1)));
    }

    [Test]
    public void Joining_nodes_should_not_hand_an_old_rumor_on_to_later_ones()
    {
        using Simulation simulation = new(1);
        List<SimulatedNode> nodes = [.. TestNodes.Start(simulation, 5)];
        MonotonicTime published = simulation.Now;
        nodes[0].All.Gossip("order", "restart all workers");
        for (int i = 0; i < 8; i++)
        {
            simulation.Run(TimeSpan.FromSeconds(57));
            nodes.Add(simulation.AddNode($"later{i}", own => own with { Seeds = [nodes[i + 1].Address] }));
            nodes[i].LeaveCluster();
        }

        simulation.Run(Retention);
        Assert.That(nodes[5].All.ReceivedCount, Is.EqualTo(1), "it joined in time");
        Assert.That(LastReception(nodes) - published, Is.LessThan(Retention));
    }

    [Test]
    public void Process_that_was_suspended_should_not_hand_on_what_waited_for_it()
    {
        using Simulation simulation = new(1);
        SimulatedNode[] nodes = TestNodes.Start(simulation, 4);
        nodes[3].Pause();
        nodes[0].All.Gossip("order", "restart all workers");
        simulation.Run(3 * Retention);
        nodes[3].Resume();
        simulation.Run(TimeSpan.FromSeconds(5));
        SimulatedNode newcomer = simulation.AddNode("newcomer");
        simulation.Run(Retention);
        Assert.That(nodes[3].All.ReceivedCount, Is.EqualTo(1), "it was sent before the pause was noticed");
        Assert.That(newcomer.All.ReceivedCount, Is.Zero);
    }

    /// <summary>Its origin is gone for so long that no member remembers which of its rumors it has received.</summary>
    [Test]
    public void Node_that_was_away_should_not_get_a_rumor_twice([Values] bool isPaused)
    {
        using Simulation simulation = new(1);
        List<SimulatedNode> nodes = [.. TestNodes.Start(simulation, 6)];
        SimulatedNode away = nodes[5];
        nodes[0].All.Gossip("order", "once");
        simulation.Run(TimeSpan.FromSeconds(5));
        if (isPaused)
        {
            away.Pause();
        }
        else
        {
            simulation.Network.Partition([away], nodes[..5]);
        }

        for (int i = 0; i < 15; i++)
        {
            SimulatedNode[] others = [.. nodes.Where(node => node != away && node.IsRunning)];
            others[0].LeaveCluster();
            nodes.Add(simulation.AddNode($"later{i}", own => own with { Seeds = [others[1].Address] }));
            if (!isPaused)
            {
                simulation.Network.Partition([away], [nodes[^1]]);
            }

            simulation.Run(TimeSpan.FromSeconds(50));
        }

        simulation.Network.Heal();
        away.Resume();
        simulation.Run(TimeSpan.FromMinutes(1));
        Assert.That(away.All.ReceivedCount, Is.EqualTo(1));
        Assert.That(away.All.View.Members, Has.Count.EqualTo(6));
    }

    private static MonotonicTime LastReception(IEnumerable<SimulatedNode> nodes) =>
        nodes.SelectMany(node => node.All.Received).Max(received => received.At);
}
