namespace NodeGroups.Caching;

/// <summary>Publishes one cache's invalidations by gossip, in order, and queues them until the node has started.
/// Thread-safe.</summary>
internal sealed class InvalidationSender
{
    private static readonly TimeSpan s_retryPause = TimeSpan.FromSeconds(1);

    private readonly CacheContext _context;
    private readonly InvalidationQueue _queue;
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Topic<ReadOnlyMemory<byte>>? _topic;
    private bool _awaitsHandOver;

    public InvalidationSender(CacheContext context)
    {
        _context = context;
        _queue = new InvalidationQueue(
            () => context.KeepRunningAsync(
                "publishing invalidations", DrainAsync, ReplaceLost, CancellationToken.None));
    }

    private bool IsOpen => _topic is not null && _context.Started.IsCompleted;

    /// <summary>Sets the topic. Invalidations are queued until then.</summary>
    public void Open(Topic<ReadOnlyMemory<byte>> topic)
    {
        _topic = topic;
        _opened.TrySetResult();
    }

    /// <summary>Queues an invalidation. If the queue is full, all caches will clear themselves instead.</summary>
    public void Send(Invalidation invalidation)
    {
        if (!TryAdd(invalidation))
        {
            _context.Diagnostics.OnUnsent(_queue.ReplaceWithClear() + 1, DropReasons.Overflow, exception: null);
        }
    }

    /// <summary>Queues an invalidation, and waits for space if that can help. Cancellation ends only the wait: the
    /// cache has already changed, so the others must still be notified.</summary>
    public async ValueTask SendAsync(Invalidation invalidation, CancellationToken cancellationToken)
    {
        while (IsOpen && !cancellationToken.IsCancellationRequested
            && invalidation.Size <= InvalidationQueue.BytesLimit)
        {
            if (TryAdd(invalidation))
            {
                return;
            }

            await (_queue.WhenProgressed() ?? Task.CompletedTask).WaitAsync(cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Send(invalidation);
    }

    private bool TryAdd(Invalidation invalidation)
    {
        bool isAdded = _queue.TryAdd(invalidation);

        // This is registered only now, because a short-lived program that changes nothing needs no node.
        if (!Volatile.Read(ref _awaitsHandOver) && !Interlocked.Exchange(ref _awaitsHandOver, true))
        {
            _context.Node.HandOverAtStop(HandOverAsync);
        }

        return isAdded;
    }

    /// <summary>Waits until a node has all invalidations, or the token is cancelled.</summary>
    private async Task HandOverAsync(INode? node, CancellationToken cancellationToken)
    {
        // Handlers keep running during shutdown, so their next invalidation requests another hand-over.
        Volatile.Write(ref _awaitsHandOver, false);
        if (_context.Started.IsCompleted)
        {
            while (IsOpen && !cancellationToken.IsCancellationRequested && _queue.WhenProgressed() is { } progress)
            {
                await progress.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return;
        }

        // The application's node never started, so the drain loop is still waiting for it.
        List<Invalidation> batch = [];
        while (_queue.TryTake(batch))
        {
            if (node is null || _topic is null)
            {
                _context.Diagnostics.OnStopped(batch.Count);
            }
            else
            {
                await node.All.GossipAsync(_topic, Invalidation.Write(batch), cancellationToken).ConfigureAwait(false);
                _context.Diagnostics.OnPublished(batch.Count);
            }
        }
    }

    private void ReplaceLost() => _queue.RequestClear();

    private async Task DrainAsync()
    {
        await _opened.Task.ConfigureAwait(false);
        await _context.Started.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        List<Invalidation> batch = [];
        for (bool isFirst = true; _queue.TryTake(batch); isFirst = false)
        {
            if (!isFirst)
            {
                // The caller that started the drain must not be delayed by the invalidations of others.
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            }

            await PublishAsync(batch).ConfigureAwait(false);
        }
    }

    private async Task PublishAsync(List<Invalidation> batch)
    {
        try
        {
            await _context.Node.All.GossipAsync(_topic!, Invalidation.Write(batch)).ConfigureAwait(false);
            _context.Diagnostics.OnPublished(
                batch.Count(static invalidation => invalidation.Kind != InvalidationKind.Greeting));
        }
        catch (Exception exception) when (exception is ObjectDisposedException || _context.HasEnded)
        {
            _context.Diagnostics.OnStopped(
                batch.Count(static invalidation => invalidation.Kind != InvalidationKind.Greeting));
        }
        catch (Exception exception)
        {
            _context.Diagnostics.OnUnsent(batch.Count, DropReasons.Refused, exception);
            await Task.Delay(s_retryPause, _context.Clock).ConfigureAwait(false);
            _queue.RequestClear();
        }
    }
}
