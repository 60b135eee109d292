namespace NodeGroups.Runtime;

/// <summary>Lets shutdown, status and metrics stop or inspect a job that runs once for each key that this node owns in
/// a group.</summary>
internal interface IOwnedWork
{
    GroupName Group { get; }

    /// <summary>Gets whether the job keeps failing for a key, or the node has left the group for that reason.</summary>
    bool KeepsFailing { get; }

    /// <summary>Returns the number of keys whose job is running.</summary>
    int CountRunningKeys();

    /// <summary>Cancels the jobs, and waits a limited time for them to end. Never throws.</summary>
    Task StopAsync();
}
