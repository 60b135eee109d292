namespace NodeGroups.Caching;

/// <summary>
/// A bounded queue of cache invalidations. When it is full, the caller replaces the contents with a single request to
/// clear the cache. Thread-safe.
/// </summary>
/// <param name="drain">Takes invalidations until <see cref="TryTake"/> fails. It starts on the thread that adds to an
/// idle queue, which saves a thread switch, and never runs concurrently with itself.</param>
internal sealed class InvalidationQueue(Func<Task> drain)
{
    public const int CountLimit = 16_384;
    public const int BytesLimit = 8 * 1024 * 1024;

    /// <summary>Far below the size from which gossip sends a message in chunks.</summary>
    private const int BatchBytes = 16 * 1024;

    private readonly Lock _lock = new();
    private readonly Queue<Invalidation> _invalidations = new();
    private TaskCompletionSource? _progress;
    private long _bytes;
    private bool _mustClear;
    private bool _isDraining;

    /// <returns>False if the queue is full.</returns>
    public bool TryAdd(Invalidation invalidation)
    {
        lock (_lock)
        {
            if (_invalidations.Count == CountLimit || _bytes + invalidation.Size > BytesLimit)
            {
                return false;
            }

            _invalidations.Enqueue(invalidation);
            _bytes += invalidation.Size;
        }

        StartDraining();
        return true;
    }

    /// <summary>Replaces all invalidations with one <see cref="InvalidationKind.Clear"/>.</summary>
    /// <returns>The number of dropped invalidations.</returns>
    public int ReplaceWithClear()
    {
        int dropped;
        lock (_lock)
        {
            (dropped, _bytes, _mustClear) = (_invalidations.Count, 0, true);
            _invalidations.Clear();
            SignalProgress();
        }

        StartDraining();
        return dropped;
    }

    /// <summary>Puts a <see cref="InvalidationKind.Clear"/> at the front of the queue.</summary>
    /// <returns>False if one is waiting already.</returns>
    public bool RequestClear()
    {
        bool isNew;
        lock (_lock)
        {
            (isNew, _mustClear) = (!_mustClear, true);
        }

        StartDraining();
        return isNew;
    }

    /// <summary>Replaces the contents of a list with the next invalidations.</summary>
    /// <returns>False if there are none. The caller must then stop draining.</returns>
    public bool TryTake(List<Invalidation> batch)
    {
        batch.Clear();
        lock (_lock)
        {
            if (_mustClear)
            {
                batch.Add(Invalidation.Clear);
                _mustClear = false;
            }

            for (long rest = _bytes - BatchBytes;
                _bytes > rest && _invalidations.TryDequeue(out Invalidation invalidation);)
            {
                batch.Add(invalidation);
                _bytes -= invalidation.Size;
            }

            SignalProgress();
            return _isDraining = batch.Count > 0;
        }
    }

    /// <summary>Returns a task that completes when invalidations are next taken; null if the queue is idle.</summary>
    public Task? WhenProgressed()
    {
        lock (_lock)
        {
            return !_isDraining ? null
                : (_progress ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private void SignalProgress()
    {
        _progress?.SetResult();
        _progress = null;
    }

    private void StartDraining()
    {
        lock (_lock)
        {
            if (_isDraining)
            {
                return;
            }

            _isDraining = true;
        }

        _ = drain();
    }
}
