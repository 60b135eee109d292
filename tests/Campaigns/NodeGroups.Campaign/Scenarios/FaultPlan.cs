namespace NodeGroups.Campaign;

/// <summary>The shape of a run under faults. It consists of rounds: faults, then healing, then checks.</summary>
/// <param name="Duration">The virtual time after which no further round starts.</param>
/// <param name="Round">The time of faults in a round.</param>
/// <param name="FaultPace">The mean time between two faults.</param>
/// <param name="WorkPace">The mean time between two actions of each workload on each host.</param>
internal sealed record FaultPlan(TimeSpan Duration, TimeSpan Round, TimeSpan FaultPace, TimeSpan WorkPace)
{
    /// <summary>Gets the number of hosts; null to let the seed choose.</summary>
    public int? Hosts { get; init; }

    /// <summary>Gets the strategy of the group; null to let the seed choose.</summary>
    public string? Strategy { get; init; }

    /// <summary>Gets what <see cref="EverythingScenario"/> draws from; null for everything.</summary>
    public Selection? Selection { get; init; }

    /// <summary>Returns the plan of the campaign: many faults in little time.</summary>
    public static FaultPlan Dense(double minutes) =>
        new(TimeSpan.FromMinutes(minutes), TimeSpan.FromMinutes(2), TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(3));
}
