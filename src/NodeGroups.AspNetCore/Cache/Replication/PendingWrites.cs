namespace NodeGroups.Caching;

/// <summary>The writes whose callers wait for the other instances, in their order.</summary>
internal sealed class PendingWrites
{
    private readonly Queue<(long Number, TimeSpan Since, TaskCompletionSource Done)> _writes = new();

    /// <summary>Gets the number of the latest write that has returned.</summary>
    public long Released { get; private set; }

    /// <summary>Returns the number of the oldest waiting write, if that was made by a time.</summary>
    public long? FindOldest(TimeSpan madeBy) => _writes.TryPeek(out var write) && write.Since <= madeBy ? write.Number : null;

    public Task Add(long number, TimeSpan now)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _writes.Enqueue((number, now, done));
        return done.Task;
    }

    /// <summary>Ends the writes up to a number, and those that were made by a time.</summary>
    public void Release(long confirmed, TimeSpan madeBy)
    {
        while (_writes.TryPeek(out var write) && (write.Number <= confirmed || write.Since <= madeBy))
        {
            Released = write.Number;
            _writes.Dequeue().Done.SetResult();
        }
    }

    public void Fail(Func<Exception> createException, TimeSpan madeBy)
    {
        while (FindOldest(madeBy) is not null)
        {
            _writes.Dequeue().Done.SetException(createException());
        }
    }
}
