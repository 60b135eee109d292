namespace NodeGroups.Caching;

/// <summary>A bounded queue in which one <see cref="NoticeKind.Clear"/> replaces what has no room. Thread-safe.
/// </summary>
/// <param name="drain">Takes notices until <see cref="TryTake"/> fails. It starts on the thread that adds to an idle
/// queue, which saves a change of threads, and never runs twice at a time.</param>
internal sealed class NoticeQueue(Func<Task> drain)
{
    public const int CountLimit = 16_384;
    public const int BytesLimit = 8 * 1024 * 1024;

    /// <summary>Far below the size from which gossip sends a message in chunks.</summary>
    private const int BatchBytes = 16 * 1024;

    private readonly Lock _lock = new();
    private readonly Queue<Notice> _notices = new();
    private TaskCompletionSource? _progress;
    private long _bytes;
    private bool _mustClear;
    private bool _isDraining;

    /// <returns>False if there is no room.</returns>
    public bool TryAdd(Notice notice)
    {
        lock (_lock)
        {
            if (_notices.Count == CountLimit || _bytes + notice.Size > BytesLimit)
            {
                return false;
            }

            _notices.Enqueue(notice);
            _bytes += notice.Size;
        }

        StartDraining();
        return true;
    }

    /// <summary>Drops all notices, and puts a <see cref="NoticeKind.Clear"/> in their place.</summary>
    /// <returns>The number of dropped notices.</returns>
    public int ReplaceWithClear()
    {
        int dropped;
        lock (_lock)
        {
            (dropped, _bytes, _mustClear) = (_notices.Count, 0, true);
            _notices.Clear();
            SignalProgress();
        }

        StartDraining();
        return dropped;
    }

    /// <summary>Puts a <see cref="NoticeKind.Clear"/> before all notices.</summary>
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

    /// <summary>Replaces the content of a list with the next notices.</summary>
    /// <returns>False if there are none. The caller must then end.</returns>
    public bool TryTake(List<Notice> batch)
    {
        batch.Clear();
        lock (_lock)
        {
            if (_mustClear)
            {
                batch.Add(Notice.Clear);
                _mustClear = false;
            }

            for (long rest = _bytes - BatchBytes; _bytes > rest && _notices.TryDequeue(out Notice notice);)
            {
                batch.Add(notice);
                _bytes -= notice.Size;
            }

            SignalProgress();
            return _isDraining = batch.Count > 0;
        }
    }

    /// <summary>Returns a task that completes when notices are taken next; null if the queue is idle.</summary>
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
