namespace NodeGroups.Caching;

/// <summary>The writes whose callers wait for the other instances, in their order.</summary>
internal sealed class PendingWrites
{
    private readonly Queue<(long Number, TimeSpan Since, TaskCompletionSource Done)> _writes = new();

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
            _writes.Dequeue().Done.SetResult();
        }
    }

    public void Fail(Func<Exception> createException)
    {
        while (_writes.TryDequeue(out var write))
        {
            write.Done.SetException(createException());
        }
    }
}
