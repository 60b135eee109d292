namespace NodeGroups.Caching;

/// <summary>The queue of writes to the distributed cache that are waiting for acknowledgements.</summary>
internal sealed class PendingWrites
{
    private readonly Queue<(long Number, TimeSpan Since, IWriteWaiter Caller)> _writes = new();

    /// <summary>Gets the number of the latest write that has returned.</summary>
    public long Released { get; private set; }

    /// <summary>Returns the number of the oldest waiting write, unless it is newer than the given time.</summary>
    public long? FindOldest(TimeSpan madeBy) => _writes.TryPeek(out var write) && write.Since <= madeBy ? write.Number : null;

    /// <summary>Returns whether a peer has all writes that have returned, and delays no write that another peer has. A
    /// single slow peer must lose its lease, but a fast writer must not outrun all peers.</summary>
    /// <param name="acked">The number up to which the peer has the writes.</param>
    /// <param name="highest">The highest such number of all instances.</param>
    /// <param name="madeBy">Later writes do not count as delayed.</param>
    public bool KeepsUp(long acked, long highest, TimeSpan madeBy)
    {
        long? waiting = FindOldest(madeBy);
        bool isOvertaken = acked < waiting && highest >= waiting;
        return acked >= Released && !isOvertaken;
    }

    public void Add(long number, IWriteWaiter caller, TimeSpan now) => _writes.Enqueue((number, now, caller));

    /// <summary>Completes the writes up to a number, and all writes up to a time.</summary>
    public void Release(long acked, TimeSpan madeBy)
    {
        while (_writes.TryPeek(out var write) && (write.Number <= acked || write.Since <= madeBy))
        {
            Released = write.Number;
            _writes.Dequeue().Caller.Release(WriteResult.Acknowledged);
        }
    }

    public void Fail(WriteResult result, TimeSpan madeBy)
    {
        while (FindOldest(madeBy) is not null)
        {
            _writes.Dequeue().Caller.Release(result);
        }
    }
}
