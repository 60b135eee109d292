namespace NodeGroups.Transport;

/// <summary>Counts running work, to wait for its end. Thread-safe.</summary>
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

    /// <summary>Waits until all have ended, also those that they started.</summary>
    public Task WaitForNoneAsync()
    {
        if (Interlocked.Exchange(ref _isEnding, 1) == 0)
        {
            Remove();
        }

        return _none.Task;
    }
}
