namespace NodeGroups.Runtime;

/// <summary>Detects that the workers (thread pool work items) of a <see cref="WorkQueue{T}"/> are blocked while items
/// wait, and requests another worker. Thread-safe.</summary>
/// <remarks>
/// A worker may never end, for example if a program's main code continues on it after awaiting a call. But most workers
/// end within microseconds, so a periodic check is cheaper than always starting a second worker. The 1 ms timer runs
/// only while items wait behind a worker.
/// <para>The queue counts as blocked if workers are running but none has started since the last tick. It stays blocked
/// until a worker ends or no items wait, so that many blocking items soon run concurrently.</para>
/// </remarks>
internal sealed class BlockedWorkerDetector(TimeProvider time, Func<bool> isAnyWaiting, Action requestWorker)
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(1);

    [ThreadStatic]
    private static BlockedWorkerDetector? t_current;

    [ThreadStatic]
    private static long t_worker;

    private ITimer? _timer;
    private long _started;
    private long _ended;
    private long _seenStarted;
    private long _seenEnded;
    private long _lastBlockedWorker;
    private int _ticking;
    private volatile bool _isBlocked;

    /// <summary>Whether the workers were blocked at the last tick.</summary>
    public bool IsBlocked => _isBlocked;

    /// <summary>Whether the running code belongs to a worker that has not been found blocked.</summary>
    public bool IsOnUnblockedWorker => t_current == this && t_worker > Volatile.Read(ref _lastBlockedWorker);

    /// <summary>Starts to watch the worker of this thread, behind which items wait.</summary>
    public void OnWorkerStarted()
    {
        t_worker = Interlocked.Increment(ref _started);
        t_current = this;
        KeepTicking();
    }

    /// <summary>Ends the watch of this thread's worker.</summary>
    public void OnWorkerEnded()
    {
        t_current = null;
        Interlocked.Increment(ref _ended);
    }

    private void KeepTicking()
    {
        if (Volatile.Read(ref _ticking) == 0 && Interlocked.Exchange(ref _ticking, 1) == 0)
        {
            _timer ??= time.CreateTimer(
                static watch => ((BlockedWorkerDetector)watch!).Tick(),
                this,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan);
            _timer.Change(s_tick, s_tick);
        }
    }

    private void Tick()
    {
        long started = Volatile.Read(ref _started);
        bool isNew = Interlocked.Exchange(ref _seenStarted, started) != started;
        long ended = Volatile.Read(ref _ended);
        bool hasNoneEnded = Interlocked.Exchange(ref _seenEnded, ended) == ended;
        bool isBlocked = ended < started && (!isNew || (_isBlocked && hasNoneEnded));
        if (isBlocked)
        {
            // The blocked workers stop deferring commands. The new worker flushes what they have deferred.
            Interlocked.Exchange(ref _lastBlockedWorker, started);
            requestWorker();
        }

        _isBlocked = isBlocked && isAnyWaiting();
        if (!_isBlocked && !isNew)
        {
            // A thread that adds an item requests a worker, which starts the watch if it finds more.
            _timer!.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            Interlocked.Exchange(ref _ticking, 0);
            if (Volatile.Read(ref _started) != started)
            {
                KeepTicking();
            }
        }
    }
}
