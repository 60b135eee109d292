namespace NodeGroups.Processes;

/// <summary>Identifies a process by its id and start time, because the system reuses ids.</summary>
/// <param name="Id">The process id.</param>
/// <param name="StartTicks">The start time, in the system's ticks since boot.</param>
internal readonly record struct ProcessIdentity(int Id, ulong StartTicks);
