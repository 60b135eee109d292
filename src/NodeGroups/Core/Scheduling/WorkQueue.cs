using System.Collections.Concurrent;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Runs user code, such as handlers and the continuations of calls, on the thread pool. Many short items share
/// one worker (a thread pool work item), which saves thread switches. Thread-safe.</summary>
/// <remarks>
/// A worker runs items until none is left or it has run <see cref="Budget"/> items. If an item blocks or computes for
/// long, <see cref="BlockedWorkerDetector"/> requests another worker after about two milliseconds. While items wait,
/// each new worker then requests the next worker before it runs an item. If handlers hold all pool threads,
/// <see cref="PoolWatch"/> adds more.
/// <para>The commands that items post to the node's loop, such as replies, may be deferred (see
/// <see cref="CanDeferCommands"/>), so that they share one batch and one socket write. A worker flushes deferred
/// commands when it starts and ends, and between items if the commands are old.</para>
/// </remarks>
internal sealed class WorkQueue<T> : IThreadPoolWorkItem
{
    public const int Budget = 256;

    /// <summary>The number of items after which a worker looks at the clock.</summary>
    private const int ItemsPerClockCheck = 8;

    /// <summary>With this many running calls, commands are processed on the thread pool. One thread switch then costs
    /// less than a batch for each command.</summary>
    private const int BatchingThreshold = 8;

    /// <summary>The number of items at which it pays to split their commands into two socket writes.</summary>
    private const int SplitThreshold = 16;

    /// <summary>The age at which commands are flushed between items.</summary>
    private static readonly TimeSpan s_flushInterval = TimeSpan.FromMicroseconds(200);

    private readonly ConcurrentQueue<T> _items = new();
    private readonly TimeProvider _clock;
    private readonly Action<T> _run;
    private readonly Action _flush;
    private readonly Func<int>? _countRemoteCalls;
    private readonly BlockedWorkerDetector? _blockedWorkerDetector;
    private readonly LoopGuard _guard;
    private int _requested;

    /// <summary>Creates an empty queue.</summary>
    /// <param name="platform">The node's platform.</param>
    /// <param name="guard">Receives the exceptions of items. The other items still run.</param>
    /// <param name="run">Runs an item.</param>
    /// <param name="flush">Processes the deferred commands.</param>
    /// <param name="countRemoteCalls">Returns how many calls other nodes are working on. If there are few, commands are
    /// also flushed after half of the items, so that both sides stay busy. Null disables this.</param>
    public WorkQueue(
        Platform platform, LoopGuard guard, Action<T> run, Action flush, Func<int>? countRemoteCalls = null)
    {
        _clock = platform.Clock;
        _guard = guard;
        _run = run;
        _flush = flush;
        _countRemoteCalls = countRemoteCalls;
        if (platform.WatchesWorkers)
        {
            _blockedWorkerDetector =
                new BlockedWorkerDetector(NodeTime.Of(_clock, platform), () => !_items.IsEmpty, RequestWorker);
        }
    }

    /// <summary>Whether the calling code may defer commands: it runs on a worker that has several items and has not
    /// been found blocked.</summary>
    public bool CanDeferCommands => _blockedWorkerDetector is { IsOnUnblockedWorker: true };

    /// <summary>Returns when the loop should process a command that this thread posts.</summary>
    /// <param name="running">The number of running calls, which may soon post commands, too.</param>
    public ReadScheduling ChooseScheduling(int running) =>
        CanDeferCommands
            ? ReadScheduling.AtFlush
            : running < BatchingThreshold ? ReadScheduling.Now : ReadScheduling.Soon;

    /// <summary>Flushes a just-deferred command if the worker has meanwhile been found blocked. Such a worker may never
    /// end, and the flush on its behalf may already have happened.</summary>
    public void FlushIfBlocked(ReadScheduling time)
    {
        if (time == ReadScheduling.AtFlush && !CanDeferCommands)
        {
            _flush();
        }
    }

    /// <summary>Runs an item soon, never before this returns.</summary>
    public void Enqueue(T item)
    {
        Hold(item);
        RequestWorker();
    }

    /// <summary>Adds an item without requesting a worker, so that the worker of the next <see cref="Start"/> finds a
    /// whole batch.</summary>
    public void Hold(T item) => _items.Enqueue(item);

    /// <summary>Requests a worker if items wait.</summary>
    public void Start()
    {
        if (!_items.IsEmpty)
        {
            RequestWorker();
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        try
        {
            Work();
        }
        catch (Exception exception)
        {
            // An unhandled exception would end the process. The next worker has already been requested.
            _guard.Report("running a handler or completing a call", exception);
        }
    }

    private void Work()
    {
        Interlocked.Exchange(ref _requested, 0);
        BlockedWorkerDetector? watched = null;
        try
        {
            _flush();
            long flushed = _clock.GetTimestamp();
            int half = FindHalf();
            for (int i = 1; i <= Budget && _items.TryDequeue(out T? item); i++)
            {
                if (i == half)
                {
                    _flush();
                }
                else if (i % ItemsPerClockCheck == 0)
                {
                    FlushIfOld(ref flushed);
                }

                if (watched is null && _blockedWorkerDetector is not null && !_items.IsEmpty)
                {
                    watched = _blockedWorkerDetector;
                    watched.OnWorkerStarted();
                }

                if (_blockedWorkerDetector is null or { IsBlocked: true })
                {
                    Start();
                }

                _run(item);
            }
        }
        finally
        {
            watched?.OnWorkerEnded();
            _flush();
            Start();
        }
    }

    /// <summary>Returns the item before which commands are flushed; 0 for none.</summary>
    private int FindHalf() =>
        _countRemoteCalls is not null
        && _items.Count is var items and >= SplitThreshold
        && _countRemoteCalls() <= items / 4
            ? items / 2
            : 0;

    private void FlushIfOld(ref long flushed)
    {
        if (_clock.GetElapsedTime(flushed) > s_flushInterval)
        {
            _flush();
            flushed = _clock.GetTimestamp();
        }
    }

    private void RequestWorker()
    {
        if (Volatile.Read(ref _requested) == 0 && Interlocked.Exchange(ref _requested, 1) == 0)
        {
            try
            {
                ThreadLease.Run(this);
            }
            catch (Exception)
            {
                // Otherwise, no later item would request a worker.
                Volatile.Write(ref _requested, 0);
                throw;
            }
        }
    }
}
