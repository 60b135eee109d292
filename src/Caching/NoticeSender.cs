namespace NodeGroups.Caching;

/// <summary>Publishes the notices of one cache in order, from the node's start on. Thread-safe.</summary>
internal sealed class NoticeSender
{
    private static readonly TimeSpan s_retryPause = TimeSpan.FromSeconds(1);

    private readonly CacheContext _context;
    private readonly NoticeQueue _queue;
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Topic<ReadOnlyMemory<byte>>? _topic;
    private bool _awaitsHandOver;

    public NoticeSender(CacheContext context)
    {
        _context = context;
        _queue = new NoticeQueue(
            () => context.KeepRunningAsync(
                "publishing invalidations", DrainAsync, ReplaceLost, CancellationToken.None));
    }

    private bool IsOpen => _topic is not null && _context.Started.IsCompleted;

    /// <summary>Sets the topic. Notices wait until there is one.</summary>
    public void Open(Topic<ReadOnlyMemory<byte>> topic)
    {
        _topic = topic;
        _opened.TrySetResult();
    }

    /// <summary>Queues a notice. If there is no room, all caches will clear themselves instead.</summary>
    public void Send(Notice notice)
    {
        if (!TryAdd(notice))
        {
            _context.Reports.OnUnsent(_queue.ReplaceWithClear() + 1, DropReasons.Overflow, exception: null);
        }
    }

    /// <summary>Queues a notice, and waits for room if that can help. A cancellation only ends the waiting: the cache
    /// has changed already, so the others must still hear of it.</summary>
    public async ValueTask SendAsync(Notice notice, CancellationToken cancellationToken)
    {
        while (IsOpen && !cancellationToken.IsCancellationRequested && notice.Size <= NoticeQueue.BytesLimit)
        {
            if (TryAdd(notice))
            {
                return;
            }

            await (_queue.WhenProgressed() ?? Task.CompletedTask).WaitAsync(cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Send(notice);
    }

    private bool TryAdd(Notice notice)
    {
        bool isAdded = _queue.TryAdd(notice);

        // Not earlier, because a job that has changed nothing needs no node.
        if (!Volatile.Read(ref _awaitsHandOver) && !Interlocked.Exchange(ref _awaitsHandOver, true))
        {
            _context.Node.HandOverAtStop(HandOverAsync);
        }

        return isAdded;
    }

    /// <summary>Waits until a node has all notices, or the token is cancelled.</summary>
    private async Task HandOverAsync(INode? node, CancellationToken cancellationToken)
    {
        // Handlers run on during the stop, so their next notice requests a further hand-over.
        Volatile.Write(ref _awaitsHandOver, false);
        if (_context.Started.IsCompleted)
        {
            while (IsOpen && !cancellationToken.IsCancellationRequested && _queue.WhenProgressed() is { } progress)
            {
                await progress.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return;
        }

        // The container's node has never started, so the drain still waits for it.
        List<Notice> batch = [];
        while (_queue.TryTake(batch))
        {
            if (node is null || _topic is null)
            {
                _context.Reports.OnStopped(batch.Count);
            }
            else
            {
                await node.All.GossipAsync(_topic, Notice.Write(batch), cancellationToken).ConfigureAwait(false);
                _context.Reports.OnPublished(batch.Count);
            }
        }
    }

    private void ReplaceLost() => _queue.RequestClear();

    private async Task DrainAsync()
    {
        await _opened.Task.ConfigureAwait(false);
        await _context.Started.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        List<Notice> batch = [];
        for (bool isFirst = true; _queue.TryTake(batch); isFirst = false)
        {
            if (!isFirst)
            {
                // The caller who has started this must not be kept for the notices of others.
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            }

            await PublishAsync(batch).ConfigureAwait(false);
        }
    }

    private async Task PublishAsync(List<Notice> batch)
    {
        try
        {
            await _context.Node.All.GossipAsync(_topic!, Notice.Write(batch)).ConfigureAwait(false);
            _context.Reports.OnPublished(batch.Count(static notice => notice.Kind != NoticeKind.Greeting));
        }
        catch (Exception exception) when (exception is ObjectDisposedException || _context.HasEnded)
        {
            _context.Reports.OnStopped(batch.Count(static notice => notice.Kind != NoticeKind.Greeting));
        }
        catch (Exception exception)
        {
            _context.Reports.OnUnsent(batch.Count, DropReasons.Refused, exception);
            await Task.Delay(s_retryPause, _context.Clock).ConfigureAwait(false);
            _queue.RequestClear();
        }
    }
}
