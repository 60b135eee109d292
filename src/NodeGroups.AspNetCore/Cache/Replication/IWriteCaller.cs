namespace NodeGroups.Caching;

/// <summary>The caller of a write, which waits for the other instances.</summary>
internal interface IWriteCaller
{
    void Release(WriteResult result);
}

internal enum WriteResult
{
    /// <summary>Every instance that may answer reads has the write.</summary>
    Confirmed,

    /// <summary>This instance has fallen behind since, and has not caught up in time.</summary>
    NotCaughtUp,

    /// <summary>More is written than the others can receive.</summary>
    Backlog,

    Stopped,
}
