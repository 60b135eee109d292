using System.Globalization;
using NodeGroups.Delivery;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Streams;

/// <summary>Random streams meet random faults. The simulator checks order, content and that no number is told twice;
/// this checks that every number is told, what waits and for how long, and that order loses nothing.</summary>
public sealed class LossSwarmTests
{
    private const int Seeds = 40;
    private static readonly TimeSpan s_recovery = TimeSpan.FromSeconds(20);

    [Test]
    [Category("Slow")]
    public void Every_number_should_be_delivered_or_reported() =>
        Assert.That(Sweep(1, Seeds, RunWithLosses), Is.Positive, "losses");

    [Test]
    [Category("Slow")]
    public void Both_orders_should_deliver_the_same_messages_while_origins_live() =>
        Assert.That(Sweep(1, Seeds / 4, CompareOrders), Is.Positive, "deliveries");

    [Test]
    [Explicit("Long: run it by name, with NODEGROUPS_SEED (the first) and NODEGROUPS_SEEDS (how many) set.")]
    public void LossCampaign() => TestContext.Out.WriteLine($"{Campaign(RunWithLosses)} losses were reported.");

    [Test]
    [Explicit("Long: run it by name, with NODEGROUPS_SEED (the first) and NODEGROUPS_SEEDS (how many) set.")]
    public void OrderCampaign() => TestContext.Out.WriteLine($"{Campaign(CompareOrders)} deliveries were compared.");

    private static long Campaign(Func<ulong, long> run) =>
        Sweep(Read("NODEGROUPS_SEED"), Read("NODEGROUPS_SEEDS"), run);

    private static int Read(string variable) =>
        int.Parse(Environment.GetEnvironmentVariable(variable) ?? "1", CultureInfo.InvariantCulture);

    private static long Sweep(int first, int count, Func<ulong, long> run)
    {
        long sum = 0;
        List<string> failures = [];
        for (int seed = first; seed < first + count; seed++)
        {
            try
            {
                sum += run((ulong)seed);
            }
            catch (Exception failure) when (failure is InvariantViolationException or InvalidOperationException)
            {
                failures.Add($"Seed {seed}: {failure.Message.Split('\n')[0]}");
            }
        }

        Assert.That(failures, Is.Empty, () => $"{failures.Count} of {count} failed:\n{string.Join('\n', failures)}");
        return sum;
    }

    /// <summary>Runs with a retention so small that messages do get lost, and returns how many.</summary>
    private static long RunWithLosses(ulong seed)
    {
        GossipSettings settings = new() { RetainedRumorsLimit = 64, RetainedBytesLimit = 8192 };

        // Only a window as small as the retention is moved by these streams.
        settings = seed % 5 < 2 ? settings with { WindowSize = 64 } : settings;
        using FaultyStreams streams = new(seed, settings, MessageOrder.Publisher) { MayCrash = true };
        streams.RunFaults(() => RequireWithinLimits(streams, settings));
        streams.Run(s_recovery);
        RequireNothingWaits(streams, streams.Living, "20 s");

        // Only the retention ends the wait for the missing rumors of a dead origin.
        streams.Run(settings.Retention);
        RequireNothingWaits(streams, streams.Nodes, "20 s and the retention");
        Array.ForEach(streams.Nodes, origin => RequireAllTold(origin, [.. streams.Living]));
        return streams.Living.Sum(static node => node.All.LostCount);
    }

    /// <summary>Runs a seed in both orders, and returns the number of deliveries. The retention is the default one:
    /// beyond its limits, the publisher's order gives up gaps that the order of arrival can still fill.</summary>
    private static long CompareOrders(ulong seed)
    {
        HashSet<(string Receiver, string Origin, ulong)> ordered = Deliver(seed, MessageOrder.Publisher);
        HashSet<(string, string, ulong)> differing = Deliver(seed, MessageOrder.Arrival);
        differing.SymmetricExceptWith(ordered);
        Require(
            differing.Count == 0,
            $"Only one order makes {differing.Count} deliveries, such as {differing.FirstOrDefault()}.");

        // Both orders give up gaps by the same rules, so they could agree on a needless loss.
        int published = ordered.Count(static delivery => delivery.Receiver == delivery.Origin);
        int missing = (published * ordered.DistinctBy(static delivery => delivery.Receiver).Count()) - ordered.Count;
        Require(missing == 0, $"Both orders miss the same {missing} deliveries.");
        return ordered.Count;
    }

    private static HashSet<(string Receiver, string Origin, ulong Number)> Deliver(ulong seed, MessageOrder order)
    {
        using FaultyStreams streams = new(seed, new GossipSettings(), order);
        streams.RunFaults();
        streams.Run(s_recovery);
        RequireNothingWaits(streams, streams.Nodes, "20 s");
        return
        [
            .. from node in streams.Nodes
               from origin in streams.Nodes
               from number in StreamCluster.NumbersAt(node, origin)
               select (node.Name, origin.Name, number),
        ];
    }

    private static void RequireWithinLimits(FaultyStreams streams, GossipSettings settings)
    {
        foreach (SimulatedNode node in streams.Living)
        {
            (int Count, long Bytes)[] waiting = [.. streams.Nodes.Select(origin => node.All.MeasureWaiting(origin.Id))];
            (int count, long bytes) = (waiting.Sum(static one => one.Count), waiting.Sum(static one => one.Bytes));
            Require(
                count <= settings.RetainedRumorsLimit && bytes <= settings.RetainedBytesLimit,
                $"Too much waits at {node}: {count} rumors with {bytes} bytes.");
        }
    }

    private static void RequireNothingWaits(FaultyStreams streams, IEnumerable<SimulatedNode> origins, string time)
    {
        foreach (SimulatedNode origin in origins)
        {
            foreach (SimulatedNode node in streams.Living)
            {
                int count = node.All.MeasureWaiting(origin.Id).Count;
                Require(count == 0, $"{time} after the last fault, {count} rumors of {origin} wait at {node}.");
            }
        }
    }

    private static void RequireAllTold(SimulatedNode origin, SimulatedNode[] living)
    {
        ulong highest = living.SelectMany(node => StreamCluster.NumbersAt(node, origin)).DefaultIfEmpty().Max();
        foreach (SimulatedNode node in living)
        {
            // Losses above the highest delivery must not make up for numbers below it.
            long told = StreamCluster.NumbersAt(node, origin).Length + node.All.Losses
                .Where(loss => loss.First.Origin == origin.Id)
                .Sum(loss => Math.Clamp((long)highest - (long)loss.First.Sequence + 1, 0, loss.Count));
            Require(told == (long)highest, $"{node} was told of {told} of the {highest} numbers of {origin}.");
        }
    }

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new InvalidOperationException(otherwise);
        }
    }
}
