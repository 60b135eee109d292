namespace NodeGroups;

/// <summary>The outcome of one run of a schedule on this node.</summary>
/// <param name="HasRun">False if another member was responsible, or the node is shutting down.</param>
/// <param name="Error">Why the run failed; null if it did not fail.</param>
/// <param name="Rest">The task of a handler that is still running after its timeout, and delays the next run; otherwise
/// null.</param>
internal readonly record struct RunOutcome(bool HasRun, string? Error, Task? Rest = null);
