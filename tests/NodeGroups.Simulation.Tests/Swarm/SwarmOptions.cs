using NodeGroups.Simulation;

namespace SimulationTests.Swarm;

/// <summary>The limits of a <see cref="SwarmRun"/>. The seed decides everything within them.</summary>
internal sealed record SwarmOptions
{
    /// <summary>Gets the minimum number of nodes.</summary>
    /// <value>The default is 8.</value>
    public int MinimumNodes { get; init; } = 8;

    /// <summary>Gets the maximum number of nodes.</summary>
    /// <value>The default is 12.</value>
    public int MaximumNodes { get; init; } = 12;

    /// <summary>Gets the virtual duration of the phase with faults.</summary>
    /// <value>The default is 30 seconds.</value>
    public TimeSpan SafetyPhase { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the maximum virtual time for the cluster to recover after all faults have ended.</summary>
    /// <value>The default is 3 minutes.</value>
    public TimeSpan LivenessLimit { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>Gets the mean virtual time between two steps of the scenario.</summary>
    /// <value>The default is 400 milliseconds.</value>
    public TimeSpan StepInterval { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>Gets the simulation's options; null for the defaults with rumors retained for 10 minutes.</summary>
    public SimulationOptions? Simulation { get; init; }
}
