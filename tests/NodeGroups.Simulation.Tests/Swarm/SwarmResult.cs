using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Swarm;

/// <summary>The result of a swarm run that passed.</summary>
/// <param name="Seed">The random seed.</param>
/// <param name="Plan">The faults.</param>
/// <param name="TranscriptHash">The hash over every event.</param>
/// <param name="Coverage">The counts of what happened.</param>
/// <param name="EventCount">The number of events.</param>
/// <param name="Convergence">The virtual time from the end of the faults to recovery.</param>
internal sealed record SwarmResult(
    ulong Seed, SwarmPlan Plan, ulong TranscriptHash, Coverage Coverage, long EventCount, TimeSpan Convergence);
