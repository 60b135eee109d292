namespace NodeGroups.Runtime;

/// <summary>The readers of a node's subscriptions that have been woken and do not wait again yet. If they block, the pool gets
/// other threads, as it does for handlers. Thread-safe.</summary>
internal sealed class WokenReaders(PoolWatch watch, SlowReaderDiagnostics diagnostics) : IPoolUser
{
    private readonly Lock _lock = new();
    private readonly HashSet<ReaderWakeUp> _woken = [];
    private bool _isWatched;

    /// <summary>What the watch's thread has seen at its last look.</summary>
    private int _blocked;

    /// <inheritdoc/>
    /// <remarks>Readers that are only busy do not count, because more threads would slow them down.</remarks>
    public int Running
    {
        get
        {
            lock (_lock)
            {
                return _blocked > 0 ? _woken.Count : 0;
            }
        }
    }

    /// <inheritdoc/>
    public bool HoldsThreads => CountBlocked() > 0;

    public void Add(ReaderWakeUp reader)
    {
        bool wasWatched;
        lock (_lock)
        {
            _woken.Add(reader);
            wasWatched = _isWatched;
            _isWatched = true;
        }

        if (!wasWatched)
        {
            watch.Add(this);
        }
    }

    public void Remove(ReaderWakeUp reader)
    {
        lock (_lock)
        {
            _woken.Remove(reader);
        }
    }

    /// <inheritdoc/>
    public bool EndsWatch()
    {
        lock (_lock)
        {
            _isWatched = _woken.Count > 0;
            if (!_isWatched)
            {
                _blocked = 0;
            }

            return !_isWatched;
        }
    }

    /// <inheritdoc/>
    public int CountHeldThreads()
    {
        TopicKey[] topics;
        lock (_lock)
        {
            topics = [.. _woken.Where(static reader => reader.HoldsThreadSinceLastCount()).Select(static reader => reader.Topic)];
        }

        if (topics.Length > 0)
        {
            diagnostics.OnBlocking(topics);
        }

        return CountBlocked();
    }

    private int CountBlocked()
    {
        lock (_lock)
        {
            return _blocked = _woken.Count(static reader => reader.StillHoldsThread());
        }
    }
}
