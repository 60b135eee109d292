namespace NodeGroups.Runtime;

/// <summary>Notices when the workers of a queue are blocked while items wait: some run, but none has started for a tick
/// or two. Thread-safe.</summary>
/// <remarks>Most workers end within microseconds, so a look now and then is cheaper than a second worker each time. The
/// timer runs only while items wait behind a worker. A worker may never end: the main code of a program continues in
/// one after it has awaited a call. While items wait, a blocked queue counts as blocked until one of its workers ends,
/// so many items that block soon run side by side.</remarks>
/// <param name="time">The clock.</param>
/// <param name="isAnyWaiting">Returns whether items wait.</param>
/// <param name="requestWorker">Requests another worker.</param>
internal sealed class WorkWatch(TimeProvider time, Func<bool> isAnyWaiting, Action requestWorker)
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(1);

    [ThreadStatic]
    private static WorkWatch? t_current;

    [ThreadStatic]
    private static long t_worker;

    private ITimer? _timer;
    private long _begun;
    private long _ended;
    private long _seen;
    private long _seenEnded;
    private long _late;
    private int _ticking;
    private volatile bool _isBlocked;

    /// <summary>Whether the workers were blocked at the last tick.</summary>
    public bool IsBlocked => _isBlocked;

    /// <summary>Whether the running code belongs to a worker that has not been found blocked.</summary>
    public bool IsPrompt => t_current == this && t_worker > Volatile.Read(ref _late);

    /// <summary>Starts to watch the worker of this thread, behind which items wait.</summary>
    public void Begin()
    {
        t_worker = Interlocked.Increment(ref _begun);
        t_current = this;
        KeepTicking();
    }

    /// <summary>Ends the watch of this thread's worker.</summary>
    public void End()
    {
        t_current = null;
        Interlocked.Increment(ref _ended);
    }

    private void KeepTicking()
    {
        if (Volatile.Read(ref _ticking) == 0 && Interlocked.Exchange(ref _ticking, 1) == 0)
        {
            _timer ??= time.CreateTimer(
                static watch => ((WorkWatch)watch!).Tick(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _timer.Change(s_tick, s_tick);
        }
    }

    private void Tick()
    {
        long begun = Volatile.Read(ref _begun);
        bool isNew = Interlocked.Exchange(ref _seen, begun) != begun;
        long ended = Volatile.Read(ref _ended);
        bool hasNoneEnded = Interlocked.Exchange(ref _seenEnded, ended) == ended;
        bool isBlocked = ended < begun && (!isNew || (_isBlocked && hasNoneEnded));
        if (isBlocked)
        {
            // These workers leave no more commands; the requested one flushes those that they have left.
            Interlocked.Exchange(ref _late, begun);
            requestWorker();
        }

        _isBlocked = isBlocked && isAnyWaiting();
        if (!_isBlocked && !isNew)
        {
            // A thread that adds an item requests a worker, which starts the watch if it finds more.
            _timer!.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            Interlocked.Exchange(ref _ticking, 0);
            if (Volatile.Read(ref _begun) != begun)
            {
                KeepTicking();
            }
        }
    }
}
