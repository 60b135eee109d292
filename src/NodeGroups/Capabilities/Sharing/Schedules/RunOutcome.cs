namespace NodeGroups;

/// <summary>The outcome of one run of a schedule on this node.</summary>
/// <param name="HasRun">False if another member was responsible, or the node is shutting down.</param>
/// <param name="Error">Why the run failed; null if it succeeded.</param>
/// <param name="Rest">A handler that is still running, and delays the next run; null if there is none.</param>
internal readonly record struct RunOutcome(bool HasRun, string? Error, Task? Rest = null);
