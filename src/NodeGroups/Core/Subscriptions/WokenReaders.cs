namespace NodeGroups.Runtime;

/// <summary>Tracks the subscription readers that are currently running, so that <see cref="PoolWatch"/> can add pool
/// threads if they block. Thread-safe.</summary>
internal sealed class WokenReaders(PoolWatch watch, SlowReaderDiagnostics diagnostics) : PoolUser
{
    private readonly Lock _lock = new();
    private readonly HashSet<ReaderWakeUp> _woken = [];

    /// <summary>The number of running subscriber callbacks. They can block after an await, when they are not in
    /// <see cref="_woken"/>.</summary>
    private int _calls;

    /// <summary>The number of blocked readers at the last check.</summary>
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
