using System.Collections.Concurrent;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Runs user code on the thread pool, many short items for one hand-over. Thread-safe.</summary>
/// <remarks>
/// A worker runs items until none is left or its <see cref="Budget"/> is spent, so items that arrive together continue
/// together. An item that blocks its thread, or computes for long, delays the others for about two milliseconds: then
/// <see cref="WorkWatch"/> requests another worker, which requests the next one before it runs an item while others
/// wait. That needs a free thread; if handlers hold all that the pool has, <see cref="PoolWatch"/> has it create more.
/// Items may leave commands for later (see <see cref="Gathers"/>), which then share a batch of the loop and a write to
/// the socket. Each worker flushes them at its start and end, and between items if they are old.
/// </remarks>
/// <typeparam name="T">The items.</typeparam>
internal sealed class WorkQueue<T> : IThreadPoolWorkItem
{
    public const int Budget = 256;

    /// <summary>The number of items after which a worker looks at the clock.</summary>
    private const int ClockItems = 8;

    /// <summary>The number of running calls from which on commands gather: a hand-over costs less than a batch of the
    /// loop for each.</summary>
    private const int GatherFrom = 8;

    /// <summary>The number of items from which on they are worth two writes.</summary>
    private const int SplitFrom = 16;

    /// <summary>The age at which commands are flushed between items.</summary>
    private static readonly TimeSpan s_oldCommands = TimeSpan.FromMicroseconds(200);

    private readonly ConcurrentQueue<T> _items = new();
    private readonly TimeProvider _clock;
    private readonly Action<T> _run;
    private readonly Action _flush;
    private readonly Func<int>? _countAway;
    private readonly WorkWatch? _watch;
    private readonly LoopGuard _guard;
    private int _requested;

    /// <summary>Creates an empty queue.</summary>
    /// <param name="platform">The node's platform.</param>
    /// <param name="guard">Gets the exceptions of items, which cost only that item.</param>
    /// <param name="run">Runs an item.</param>
    /// <param name="flush">Processes the commands that items have left.</param>
    /// <param name="countAway">Returns how many calls other nodes work on. If there are hardly any, the commands of the
    /// first half of the items are flushed while the second half runs, so that both sides have work. Null to flush all
    /// together.</param>
    public WorkQueue(Platform platform, LoopGuard guard, Action<T> run, Action flush, Func<int>? countAway = null)
    {
        _clock = platform.Clock;
        _guard = guard;
        _run = run;
        _flush = flush;
        _countAway = countAway;
        if (platform.WatchesWorkers)
        {
            _watch = new WorkWatch(NodeTime.Of(_clock, platform), () => !_items.IsEmpty, RequestWorker);
        }
    }

    /// <summary>Whether the running code belongs to one of several items of a worker that has not been blocked. Then it
    /// may leave commands for the worker's end.</summary>
    public bool Gathers => _watch is { IsPrompt: true };

    /// <summary>Returns when the loop should process a command that this thread posts.</summary>
    /// <param name="running">The number of running calls, which may soon post commands, too.</param>
    public ReadTime TimeAmong(int running) =>
        Gathers ? ReadTime.AtFlush : running < GatherFrom ? ReadTime.Now : ReadTime.Soon;

    /// <summary>Flushes a command that this thread has just left for its worker's end, if the worker was blocked
    /// meanwhile: then it may never end, and what it had left was flushed before.</summary>
    public void FlushIfLate(ReadTime time)
    {
        if (time == ReadTime.AtFlush && !Gathers)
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

    /// <summary>Adds an item that runs after the next <see cref="Start"/>: an earlier worker would run a few of many
    /// items.</summary>
    public void Hold(T item) => _items.Enqueue(item);

    /// <summary>Runs the items that are held.</summary>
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
            // On the pool, it would end the process. The next worker has been requested.
            _guard.Report("running a handler or completing a call", exception);
        }
    }

    private void Work()
    {
        Interlocked.Exchange(ref _requested, 0);
        WorkWatch? watched = null;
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
                else if (i % ClockItems == 0)
                {
                    FlushIfOld(ref flushed);
                }

                if (watched is null && _watch is not null && !_items.IsEmpty)
                {
                    watched = _watch;
                    watched.Begin();
                }

                if (_watch is null or { IsBlocked: true })
                {
                    Start();
                }

                _run(item);
            }
        }
        finally
        {
            watched?.End();
            _flush();
            Start();
        }
    }

    /// <summary>Returns the item before which commands are flushed; 0 for none.</summary>
    private int FindHalf() =>
        _countAway is not null && _items.Count is var items and >= SplitFrom && _countAway() <= items / 4
            ? items / 2
            : 0;

    private void FlushIfOld(ref long flushed)
    {
        if (_clock.GetElapsedTime(flushed) > s_oldCommands)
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
                // Otherwise no later item would request one.
                Volatile.Write(ref _requested, 0);
                throw;
            }
        }
    }
}
