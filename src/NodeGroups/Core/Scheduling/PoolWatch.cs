namespace NodeGroups.Runtime;

/// <summary>Counters thread pool starvation by adding threads while handlers or subscription readers block. The loops,
/// sockets and timers of all nodes run on the pool, so starvation would stop the nodes' probes. Thread-safe.</summary>
/// <remarks>
/// By itself, the pool adds only one or two threads a second, and hardly any while the processors are busy. So while
/// handlers run, a dedicated thread measures how long an empty item waits in the pool. If the wait is too long, it
/// raises the pool's minimum by one thread for each running handler.
/// <para>A wait is too long at 40 ms if a handler holds a thread, and otherwise at 500 ms. The second limit is higher
/// because work also waits when many processes share a processor. More threads would make that worse.</para>
/// <para>A higher minimum slows down fast calls. So after 5 seconds without long waits, the extra threads are kept only
/// for handlers that still block.</para>
/// </remarks>
internal sealed class PoolWatch(Action<Thread> start, TimeProvider time, int idleMilliseconds) : IThreadPoolWorkItem
{
    /// <summary>An <see cref="AppContext"/> switch, true by default. If it is false, <see cref="Shared"/> is null and
    /// queues have no <see cref="BlockedWorkerDetector"/>, so that neither depends on real time.</summary>
    public const string SwitchName = "NodeGroups.RaiseThreadPoolMinimum";

    private const int CheckMilliseconds = 20;
    private const int CalmCheckMilliseconds = 160;
    private const int BlockedMilliseconds = 40;
    private const int LateMilliseconds = 500;
    private const int CountMilliseconds = 1_000;
    private const int CalmMilliseconds = 5_000;
    private static readonly TimeSpan s_pauseAfterRefusal = TimeSpan.FromSeconds(1);

    private static readonly PoolWatch s_shared = new(
        static thread => thread.UnsafeStart(), NodeTime.Of(TimeProvider.System), CalmMilliseconds);

    private readonly object _gate = new();
    private readonly List<PoolUser> _busy = [];
    private readonly PoolMinimum _minimum = new(ReadMinimum, WriteMinimum);
    private bool _hasThread;
    private ITimer? _retry;
    private volatile bool _hasRun = true;
    private int _pause = CheckMilliseconds;
    private int _extraThreads;
    private int _heldThreads;
    private long _queuedAt;
    private long _countedAt;
    private long _changedAt;

    public static PoolWatch? Shared =>
        AppContext.TryGetSwitch(SwitchName, out bool isOn) && !isOn ? null : s_shared;

    /// <summary>Watches a user until it is no longer busy. Call it each time after a handler has made the user busy. It takes
    /// no lock if the user is watched already.</summary>
    public void Add(PoolUser user)
    {
        if (Volatile.Read(ref user.IsWatched) || Interlocked.Exchange(ref user.IsWatched, true))
        {
            return;
        }

        lock (_gate)
        {
            _busy.Add(user);
            if (!_hasThread)
            {
                StartThread();
            }
            else if (_busy.Count == 1)
            {
                // The thread is waiting for its first user. With more users, it wakes for the next check anyway.
                _pause = CheckMilliseconds;
                Monitor.Pulse(_gate);
            }
        }
    }

    /// <summary>Forgets the users that run no handler. An ended node would otherwise stay in memory until the next
    /// check.</summary>
    public void ForgetIdle()
    {
        lock (_gate)
        {
            _busy.RemoveAll(TryEndWatch);
        }
    }

    void IThreadPoolWorkItem.Execute() => _hasRun = true;

    /// <summary>Returns whether to remove an idle user. A handler that starts just before the flag is cleared skips
    /// <see cref="Add"/>, so this method checks again and restores the flag. If <see cref="Add"/> has set the flag
    /// first, it adds the user again.</summary>
    private static bool TryEndWatch(PoolUser user)
    {
        if (user.IsBusy)
        {
            return false;
        }

        Interlocked.Exchange(ref user.IsWatched, false);
        return !user.IsBusy || Interlocked.Exchange(ref user.IsWatched, true);
    }

    private static int ReadMinimum()
    {
        ThreadPool.GetMinThreads(out int threads, out _);
        return threads;
    }

    private static void WriteMinimum(int threads)
    {
        ThreadPool.GetMinThreads(out _, out int completionThreads);
        ThreadPool.SetMinThreads(threads, completionThreads);
    }

    /// <summary>Starts the dedicated thread, which ends when no handler has run for a while. If the system refuses the
    /// thread, a timer retries each second. The caller holds the lock.</summary>
    private void StartThread()
    {
        if (_retry is not null)
        {
            return;
        }

        try
        {
            _pause = CheckMilliseconds;
            start(new Thread(Run) { IsBackground = true, Name = "NodeGroups pool watch" });
            _hasThread = true;
        }
        catch (Exception exception) when (exception is OutOfMemoryException or ThreadStartException)
        {
            // The process may have no more threads. This runs on a node's loop, which continues without the watch.
            _retry = time.CreateTimer(
                static watch => ((PoolWatch)watch!).Retry(), this, s_pauseAfterRefusal, Timeout.InfiniteTimeSpan);
        }
    }

    private void Retry()
    {
        lock (_gate)
        {
            _retry?.Dispose();
            _retry = null;
            ForgetIdle();
            if (_busy.Count > 0 && !_hasThread)
            {
                StartThread();
            }
        }
    }

    private void Run()
    {
        while (Wait() is { } isBusy)
        {
            if (isBusy)
            {
                Check();
            }
            else
            {
                _heldThreads = 0;
            }

            if (_minimum.IsRaised && Environment.TickCount64 - _changedAt >= CalmMilliseconds)
            {
                _changedAt = Environment.TickCount64;
                _minimum.Lower(_heldThreads);
            }
        }
    }

    /// <summary>Waits for the next check or, if no handler runs, until a handler starts or the minimum can be
    /// lowered.</summary>
    /// <returns>Whether handlers ran; null if the thread should end.</returns>
    private bool? Wait()
    {
        lock (_gate)
        {
            ForgetIdle();
            bool isBusy = _busy.Count > 0;
            Monitor.Wait(_gate, isBusy ? _pause : idleMilliseconds);
            _hasThread = _busy.Count > 0 || _minimum.IsRaised;
            return _hasThread ? isBusy : null;
        }
    }

    private void Check()
    {
        if (!_hasRun)
        {
            _pause = CheckMilliseconds;
            RaiseIfLate();
        }
        else if (ThreadPool.PendingWorkItemCount > 0)
        {
            _pause = CheckMilliseconds;
            _extraThreads = 0;
            _queuedAt = Environment.TickCount64;
            _hasRun = false;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
        else
        {
            _pause = Math.Min(2 * _pause, CalmCheckMilliseconds);
        }

        if (_minimum.IsRaised && Environment.TickCount64 - _countedAt >= CountMilliseconds)
        {
            _countedAt = Environment.TickCount64;
            _heldThreads = CopyBusy().Sum(static user => user.CountHeldThreads());
        }
    }

    private void RaiseIfLate()
    {
        long waited = Environment.TickCount64 - _queuedAt;
        if (waited < BlockedMilliseconds || (waited < LateMilliseconds && (_extraThreads > 0 || !IsAnyHeld())))
        {
            return;
        }

        // Add an extra thread each time, because other code may block too. If that does not help at once, the
        // processors are busy.
        _queuedAt = _changedAt = Environment.TickCount64;
        _minimum.Raise(CopyBusy().Sum(static user => user.Running) + _extraThreads++);
    }

    private bool IsAnyHeld() => Array.Exists(CopyBusy(), static user => user.HoldsThreads);

    private PoolUser[] CopyBusy()
    {
        lock (_gate)
        {
            return [.. _busy];
        }
    }
}
