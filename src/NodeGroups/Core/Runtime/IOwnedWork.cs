namespace NodeGroups.Runtime;

/// <summary>The work on the keys of one group, as the node sees it.</summary>
internal interface IOwnedWork
{
    GroupName Group { get; }

    /// <summary>Gets whether the work on a key keeps failing, or the node has left the group for that reason.</summary>
    bool KeepsFailing { get; }

    /// <summary>Returns the number of keys whose work runs.</summary>
    int CountWorking();

    /// <summary>Cancels the work, and waits a limited time for its end. Never throws.</summary>
    Task StopAsync();
}
