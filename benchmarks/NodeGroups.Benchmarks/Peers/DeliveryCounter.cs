namespace NodeGroups.Benchmarks.Peers;

/// <summary>Counts deliveries and waits for them. Thread-safe.</summary>
internal sealed class DeliveryCounter
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _reached;
    private long _count;
    private long _target = long.MaxValue;

    public long Count => Volatile.Read(ref _count);

    public void Add()
    {
        if (Interlocked.Increment(ref _count) >= Volatile.Read(ref _target))
        {
            EndWait();
        }
    }

    /// <summary>Waits until the count has reached a number, or a lower one that another caller waits for.</summary>
    public Task WaitUntilAsync(long count)
    {
        lock (_lock)
        {
            _reached ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Task reached = _reached.Task;
            Interlocked.Exchange(ref _target, Math.Min(_target, count));
            EndWait();
            return reached;
        }
    }

    private void EndWait()
    {
        lock (_lock)
        {
            if (Count >= _target)
            {
                _reached!.SetResult();
                (_reached, _target) = (null, long.MaxValue);
            }
        }
    }
}
