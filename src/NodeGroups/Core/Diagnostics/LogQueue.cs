using System.Threading.Channels;

namespace NodeGroups.Runtime;

/// <summary>
/// Writes a node's log entries in order, on the thread pool. If the application's logger is slow or throws, only log
/// entries are lost. Thread-safe.
/// </summary>
internal sealed class LogQueue
{
    /// <summary>The capacity of the queue. Further entries are dropped and counted.</summary>
    public const int Limit = 4096;

    private readonly Channel<Item> _waiting =
        Channel.CreateBounded<Item>(new BoundedChannelOptions(Limit) { SingleReader = true });

    private volatile bool _isUsed;
    private long _lost;
    private volatile string? _problem;

    /// <param name="startLoop">Starts the loop that writes, and keeps it running.</param>
    public LogQueue(Action<Func<Task>> startLoop) => startLoop(WriteAllAsync);

    /// <summary>
    /// Adds an entry, which is written in the caller's context, with its logging scopes and its trace.
    /// </summary>
    /// <param name="logger">The entry's logger.</param>
    /// <param name="write">Writes the entry. May throw.</param>
    public void Add(NodeLogger logger, Action write)
    {
        _isUsed = true;
        if (!_waiting.Writer.TryWrite(new Item(logger, write, ExecutionContext.Capture())))
        {
            RecordLost("the logger could not keep up");
        }
    }

    /// <summary>Counts an entry that is not written.</summary>
    public void RecordLost(string problem)
    {
        _problem = problem;
        Interlocked.Increment(ref _lost);
    }

    /// <summary>Waits until all entries are written, or the timeout expires.</summary>
    public async Task FlushAsync(TimeSpan limit, TimeProvider time)
    {
        if (!_isUsed)
        {
            return;
        }

        TaskCompletionSource written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task added = _waiting.Writer.WriteAsync(new Item(null, written.SetResult, null)).AsTask();
        await Task.WhenAll(added, written.Task).WaitAsync(limit, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WriteAllAsync()
    {
        await foreach (Item item in _waiting.Reader.ReadAllAsync().ConfigureAwait(false))
        {
            Write(item);
        }
    }

    private void Write(Item item)
    {
        try
        {
            if (item.Context is null)
            {
                item.Write();
            }
            else
            {
                ExecutionContext.Run(item.Context, static write => ((Action)write!)(), item.Write);
            }
        }
        catch (Exception exception)
        {
            RecordLost($"the logger threw {exception.GetType().Name}");
            return;
        }

        if (item.Logger is not null && Interlocked.Exchange(ref _lost, 0) is > 0 and long lost)
        {
            NodeLog.LinesLost(item.Logger, lost, _problem!);
        }
    }

    /// <summary>A queued log entry, or the marker of a flush, which has no logger.</summary>
    private sealed record Item(NodeLogger? Logger, Action Write, ExecutionContext? Context);
}
