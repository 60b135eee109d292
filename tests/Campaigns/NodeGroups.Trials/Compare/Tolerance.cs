namespace NodeGroups.Trials;

internal enum MeasureKind
{
    /// <summary>Time or traffic.</summary>
    Cost,

    /// <summary>Losses and failures, which alone matter in a small heap.</summary>
    Loss,

    /// <summary>Anything else that an application or its operator sees.</summary>
    Behaviour,
}

/// <summary>By how much a measure may grow: to its former value times a factor, plus an amount.</summary>
/// <param name="Factor">The factor.</param>
/// <param name="Amount">The amount.</param>
/// <param name="Kind">What it measures.</param>
internal sealed record Tolerance(double Factor, double Amount, MeasureKind Kind)
{
    /// <summary>The tolerances by the last part of a measure's name. Less is better for all of them.</summary>
    private static readonly Dictionary<string, Tolerance> s_all = new()
    {
        ["crashed"] = new(1, 0, MeasureKind.Loss), // No scenario may end the run, as a failed startup does.
        ["failed"] = new(1.25, 2, MeasureKind.Loss), // Some operations are under way when a member goes.
        ["failed-outcomes"] = new(1.25, 2, MeasureKind.Loss), // The same for the members of a call to all.
        ["absent-outcomes"] = new(1, 0, MeasureKind.Loss), // A defined group has an outcome for each address.
        ["missing"] = new(1.25, 0, MeasureKind.Loss), // Nothing may be lost where nothing was.
        ["stale"] = new(1.25, 2, MeasureKind.Behaviour), // A longer wait can pass the time of a read.
        ["changes"] = new(1.25, 2, MeasureKind.Behaviour), // A key can move once more while views differ.
        ["median-ms"] = new(1.5, 20, MeasureKind.Cost), // Another route adds hops.
        ["longest-ms"] = new(2, 250, MeasureKind.Cost), // One repair, or one pause of the sender.
        ["late-percent"] = new(1.5, 1, MeasureKind.Cost), // One repair of 250 ms delays 1 % of a stream.
        ["frames"] = new(1.5, 1000, MeasureKind.Cost), // A tree and a broadcast differ in their digests and receipts.
        ["bytes"] = new(1.3, 200_000, MeasureKind.Cost), // Probes and repairs vary.
        ["warnings"] = new(2, 5, MeasureKind.Behaviour), // Releases number their events differently, so all count.
    };

    public static Tolerance Of(string measure) => s_all[measure[(measure.LastIndexOf('.') + 1)..]];

    public bool Allows(double before, double after) => after <= (Math.Max(0, before) * Factor) + Amount;
}
