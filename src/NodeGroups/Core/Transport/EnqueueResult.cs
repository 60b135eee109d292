namespace NodeGroups.Transport;

/// <summary>The result of queueing a frame for a peer.</summary>
internal enum EnqueueResult
{
    /// <summary>The frame is queued, or dropped and counted.</summary>
    Done = 0,

    /// <summary>The queue is full, so the sender must wait.</summary>
    Full = 1,

    /// <summary>Another peer has taken over the address. Look it up again.</summary>
    Moved = 2,
}
