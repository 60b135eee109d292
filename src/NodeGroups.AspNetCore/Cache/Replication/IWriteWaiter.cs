namespace NodeGroups.Caching;

/// <summary>Receives the result of a write to the distributed cache that is waiting for acknowledgements.</summary>
internal interface IWriteWaiter
{
    void Release(WriteResult result);
}

/// <summary>How the wait for the acknowledgements of a cache write ended.</summary>
internal enum WriteResult
{
    /// <summary>Every instance that may serve reads has the write.</summary>
    Acknowledged,

    /// <summary>This instance has fallen behind since, and has not caught up in time.</summary>
    NotCaughtUp,

    /// <summary>More is written than the others can receive.</summary>
    Backlog,

    Stopped,
}
