namespace NodeGroups;

/// <summary>The status of one schedule on one node. Immutable.</summary>
/// <param name="Schedule">The schedule.</param>
/// <param name="Runs">The number of finished runs, including failed runs.</param>
/// <param name="Failures">The number of runs that threw, timed out or found no handler.</param>
/// <param name="Skipped">The number of runs skipped because the previous one was still running.</param>
/// <param name="IsRunning">Whether a run is in progress.</param>
/// <param name="LastError">The error of the last run; null if it succeeded.</param>
public sealed record ScheduleStatus(
    Schedule Schedule, long Runs, long Failures, long Skipped, bool IsRunning, string? LastError)
{
    /// <summary>Gets the error of the last run, or null if it succeeded. Control characters are replaced, because the
    /// text may come from another node.</summary>
    public string? LastError { get; init; } = LastError is null ? null : PrintableText.From(LastError);
}
