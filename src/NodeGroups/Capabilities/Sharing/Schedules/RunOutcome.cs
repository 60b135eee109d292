namespace NodeGroups;

/// <summary>The outcome of a run.</summary>
/// <param name="HasRun">False if another member was to run instead, or the node stops.</param>
/// <param name="Error">Why the run failed; null if it succeeded.</param>
/// <param name="Rest">A part that is still running, which delays the next run; null if there is none.</param>
internal readonly record struct RunOutcome(bool HasRun, string? Error, Task? Rest = null);
