namespace NodeGroups.Processes;

/// <summary>Identifies a process. The system reuses ids, but not with the same start time.</summary>
/// <param name="Id">The process id.</param>
/// <param name="StartTicks">The start time, in the system's ticks since boot.</param>
internal readonly record struct ProcessMark(int Id, ulong StartTicks);
