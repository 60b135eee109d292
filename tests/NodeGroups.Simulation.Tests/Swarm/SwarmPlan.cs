using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Swarm;

/// <summary>
/// The faults of a <see cref="SwarmRun"/>. Each seed draws its own mix, because a constant mix of faults hides bugs
/// (swarm testing).
/// </summary>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="Loss">The share of frames lost.</param>
/// <param name="Duplication">The share of frames that arrive twice.</param>
/// <param name="Reordering">The share of frames overtaken.</param>
/// <param name="Evidence">Whether transports report signals about peers.</param>
/// <param name="Wide">Whether latencies are those of a wide area.</param>
/// <param name="Crashes">Whether nodes crash and restart.</param>
/// <param name="Pauses">Whether nodes are paused.</param>
/// <param name="Partitions">Whether the network is partitioned.</param>
/// <param name="Holds">Whether links are held.</param>
/// <param name="Departures">Whether nodes leave the cluster.</param>
internal sealed record SwarmPlan(
    int Nodes,
    double Loss,
    double Duplication,
    double Reordering,
    bool Evidence,
    bool Wide,
    bool Crashes,
    bool Pauses,
    bool Partitions,
    bool Holds,
    bool Departures)
{
    /// <summary>
    /// Gets whether nodes batch small rumors into runs, as real nodes do, and publish in bursts. This is true for odd
    /// seeds, unless <see cref="SwarmOptions.Simulation"/> is set.
    /// </summary>
    public bool Runs { get; init; }

    /// <summary>Draws a plan.</summary>
    /// <param name="seed">The random seed.</param>
    /// <param name="options">The limits.</param>
    /// <returns>The plan.</returns>
    public static SwarmPlan Draw(ulong seed, SwarmOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        DeterministicRandom random = new DeterministicRandom(seed).Split("swarm plan");
        int nodes = options.MinimumNodes + random.NextInt32(options.MaximumNodes - options.MinimumNodes + 1);
        return new SwarmPlan(
            nodes, Share(0.2), Share(0.3), Share(0.3),
            OneIn(2), OneIn(3), OneIn(2), OneIn(3), OneIn(2), OneIn(3), OneIn(3))
        {
            Runs = options.Simulation?.UseRuns ?? seed % 2 == 1,
        };

        bool OneIn(int count) => random.NextInt32(count) == 0;

        double Share(double maximum)
        {
            bool on = OneIn(2);
            double share = random.NextDouble() * maximum;
            return on ? share : 0;
        }
    }
}
