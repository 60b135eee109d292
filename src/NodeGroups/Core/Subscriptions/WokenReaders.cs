namespace NodeGroups.Runtime;

/// <summary>The readers of a node's subscriptions that have been woken and do not wait again yet. If they block, the pool gets
/// other threads, as it does for handlers. Thread-safe.</summary>
internal sealed class WokenReaders(PoolWatch watch, SlowReaderDiagnostics diagnostics) : PoolUser
{
    private readonly Lock _lock = new();
    private readonly HashSet<ReaderWakeUp> _woken = [];

    /// <summary>The calls of subscribers. They can block after an await, when they are no longer woken readers.</summary>
    private int _calls;

    /// <summary>What the watch's thread has seen at its last look.</summary>
    private int _blocked;

    /// <inheritdoc/>
    /// <remarks>Readers that are only busy do not count, because more threads would slow them down.</remarks>
    public override int Running
    {
        get
        {
            lock (_lock)
            {
                return Math.Max(_blocked > 0 ? _woken.Count : 0, _calls);
            }
        }
    }

    /// <inheritdoc/>
    public override bool HoldsThreads => CountBlocked() > 0;

    /// <inheritdoc/>
    public override bool IsBusy
    {
        get
        {
            lock (_lock)
            {
                return _woken.Count > 0 || Volatile.Read(ref _calls) > 0;
            }
        }
    }

    public void Add(ReaderWakeUp reader)
    {
        lock (_lock)
        {
            _woken.Add(reader);
        }

        watch.Add(this);
    }

    public void OnCallStarted()
    {
        Interlocked.Increment(ref _calls);
        watch.Add(this);
    }

    public void OnCallEnded() => Interlocked.Decrement(ref _calls);

    public void Remove(ReaderWakeUp reader)
    {
        lock (_lock)
        {
            _woken.Remove(reader);
            _blocked = Math.Min(_blocked, _woken.Count);
        }
    }

    /// <inheritdoc/>
    public override int CountHeldThreads()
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
