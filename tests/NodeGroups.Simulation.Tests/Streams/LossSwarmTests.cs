using System.Globalization;
using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Streams;

/// <summary>Random streams meet random faults with a retention so small that messages do get lost. The simulator checks
/// order, content and that no number is told twice; this checks that every number is told, and what waits.</summary>
public sealed class LossSwarmTests
{
    private const int Retained = 64;
    private const int RetainedBytes = 8192;
    private static readonly string[] s_strategies = ["auto", "broadcast", "tree", "plumtree", "ring", "push"];

    [Test]
    public void Every_number_should_be_delivered_or_reported() => Assert.That(Sweep(1, 20), Is.Positive, "losses");

    [Test]
    [Explicit("Long: run it by name, with NODEGROUPS_SEED (the first) and NODEGROUPS_SEEDS (how many) set.")]
    public void LossCampaign() =>
        TestContext.Out.WriteLine($"{Sweep(Read("NODEGROUPS_SEED"), Read("NODEGROUPS_SEEDS"))} losses were reported.");

    private static int Read(string variable) =>
        int.Parse(Environment.GetEnvironmentVariable(variable) ?? "1", CultureInfo.InvariantCulture);

    private static long Sweep(int first, int count)
    {
        long lost = 0;
        List<string> failures = [];
        for (int seed = first; seed < first + count; seed++)
        {
            try
            {
                lost += Run((ulong)seed);
            }
            catch (Exception failure) when (failure is InvariantViolationException or InvalidOperationException)
            {
                failures.Add($"Seed {seed}: {failure.Message.Split('\n')[0]}");
            }
        }

        Assert.That(failures, Is.Empty, () => $"{failures.Count} of {count} failed:\n{string.Join('\n', failures)}");
        return lost;
    }

    private static long Run(ulong seed)
    {
        GossipStrategy strategy = GossipStrategies.FromName(s_strategies[seed / 2 % (ulong)s_strategies.Length])!;
        using Simulation simulation = new(seed, new SimulationOptions
        {
            UseRuns = seed % 2 == 1,
            Strategy = GroupGossipOptions.Default with { Strategy = strategy },
            Gossip = new GossipSettings
            {
                RetainedRumorsLimit = Retained,
                RetainedBytesLimit = RetainedBytes,
                Large = new LargePayloadSettings { ThresholdBytes = 2048 },
            },
        });
        DeterministicRandom random = simulation.CreateRandom("loss");
        SimulatedNode[] nodes =
            [.. Enumerable.Range(0, 3 + random.NextInt32(5)).Select(i => simulation.AddNode($"n{i}"))];
        simulation.Run(TimeSpan.FromSeconds(5));
        simulation.Network.Loss = random.NextInt32(2) * 0.05;
        simulation.Network.Reordering = random.NextInt32(2) * 0.2;
        for (int step = 0; step < 30; step++)
        {
            TakeStep(simulation, nodes, random);
            simulation.Run(random.NextTimeSpan(TimeSpan.Zero, TimeSpan.FromSeconds(1)));
            Require(nodes.All(static node => Waiting(node) <= Retained), "Too much waits.");
        }

        simulation.Network.Loss = 0;
        simulation.Network.Reordering = 0;
        simulation.Network.Heal();
        Array.ForEach(nodes, static node => node.Resume());

        // Only the retention ends the wait for the missing rumors of a dead origin.
        simulation.Run(TimeSpan.FromSeconds(150));
        SimulatedNode[] living = [.. nodes.Where(static node => node.IsRunning)];
        Require(living.All(static node => Waiting(node) == 0), "Rumors still wait.");
        Array.ForEach(nodes, origin => RequireAllTold(origin, living));
        return living.Sum(static node => node.All.LostCount);
    }

    private static void TakeStep(Simulation simulation, SimulatedNode[] nodes, DeterministicRandom random)
    {
        SimulatedNode node = nodes[random.NextInt32(nodes.Length)];
        TimeSpan duration = random.NextTimeSpan(TimeSpan.Zero, TimeSpan.FromSeconds(12));
        int choice = random.NextInt32(12);
        if (!node.IsRunning || node.IsPaused)
        {
            return;
        }

        switch (choice)
        {
            case 0:
                simulation.Network.Partition([node], nodes);
                simulation.Schedule(duration, simulation.Network.Heal);
                break;
            case 1:
                node.Pause();
                simulation.Schedule(duration, node.Resume);
                break;
            case 2 when node == nodes[^1]:
                node.Crash();
                break;
            default:
                for (int i = random.NextInt32(Retained); i >= 0; i--)
                {
                    byte[] payload = new byte[random.NextInt32(50) == 0 ? 3000 : 1 + random.NextInt32(200)];
                    Array.Fill(payload, (byte)random.NextInt32(256));
                    node.All.Gossip($"topic{random.NextInt32(8) / 7}", payload);
                }

                break;
        }
    }

    private static void RequireAllTold(SimulatedNode origin, SimulatedNode[] living)
    {
        ulong highest = living.SelectMany(static node => node.All.Received)
            .Where(rumor => rumor.Id.Origin == origin.Id)
            .Select(static rumor => rumor.Id.Sequence)
            .DefaultIfEmpty()
            .Max();
        foreach (SimulatedNode node in living)
        {
            long told = node.All.Received.Count(rumor => rumor.Id.Origin == origin.Id)
                + node.All.Losses.Where(loss => loss.First.Origin == origin.Id).Sum(static loss => loss.Count);
            Require(told >= (long)highest, $"{node} was told of {told} of the {highest} numbers of {origin}.");
        }
    }

    private static int Waiting(SimulatedNode node) => node.IsRunning ? node.TableSizes["waiting rumors"] : 0;

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new InvalidOperationException(otherwise);
        }
    }
}
