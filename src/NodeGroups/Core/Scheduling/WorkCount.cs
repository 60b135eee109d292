namespace NodeGroups.Transport;

/// <summary>Counts running background tasks so that shutdown can wait for them, like a wait group.
/// Thread-safe.</summary>
internal sealed class WorkCount
{
    private readonly TaskCompletionSource _none = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>One too high until <see cref="WaitForNoneAsync"/> is called.</summary>
    private int _count = 1;
    private int _isEnding;

    public void Add() => Interlocked.Increment(ref _count);

    public void Remove()
    {
        if (Interlocked.Decrement(ref _count) == 0)
        {
            _none.TrySetResult();
        }
    }

    /// <summary>Waits until all tasks have ended, including tasks that are added meanwhile.</summary>
    public Task WaitForNoneAsync()
    {
        if (Interlocked.Exchange(ref _isEnding, 1) == 0)
        {
            Remove();
        }

        return _none.Task;
    }
}
