namespace NodeGroups.Caching;

/// <summary>
/// Queues received invalidations, and applies them to a HybridCache or FusionCache. If the queue overflows or the cache
/// throws, it clears the cache. Thread-safe.
/// </summary>
internal sealed class InvalidationInbox
{
    /// <summary>Invalidations are applied concurrently, because each can take a round trip to the L2 cache.</summary>
    private const int ConcurrencyLimit = 64;
    private const int LongestPauseSeconds = 32;

    private readonly CacheContext _context;
    private readonly ILocalCache _cache;
    private readonly CancellationToken _stopping;
    private readonly InvalidationQueue _queue;
    private readonly List<Task> _running = [];
    private volatile int _pauseSeconds = 1;
    private bool _isClearPlanned;

    public InvalidationInbox(CacheContext context, ILocalCache cache, CancellationToken stopping)
    {
        (_context, _cache, _stopping) = (context, cache, stopping);
        _queue = new InvalidationQueue(
            () => context.KeepRunningAsync("applying invalidations", DrainAsync, OnLoopFailed, stopping));
    }

    /// <summary>Gets or sets whether invalidations are applied on the thread pool instead of the adding
    /// thread.</summary>
    public bool UsesThreadPool { get; set; }

    public void Add(Invalidation invalidation)
    {
        if (!_queue.TryAdd(invalidation))
        {
            _context.Diagnostics.OnDropped(_queue.ReplaceWithClear() + 1, DropReasons.Slow);
            _context.Diagnostics.OnCleared(ClearReasons.Loss);
        }
    }

    public void Clear(string reason)
    {
        if (_queue.RequestClear())
        {
            _context.Diagnostics.OnCleared(reason);
        }
    }

    /// <summary>Clears the cache, because a failed loop may have lost an invalidation.</summary>
    public void OnLoopFailed() => Clear(ClearReasons.Failure);

    private async Task DrainAsync()
    {
        await Task.CompletedTask.ConfigureAwait(
            UsesThreadPool ? ConfigureAwaitOptions.ForceYielding : ConfigureAwaitOptions.None);
        List<Invalidation> batch = [];
        while (!_stopping.IsCancellationRequested && _queue.TryTake(batch))
        {
            foreach (Invalidation invalidation in batch)
            {
                _running.Add(ApplyAsync(invalidation));
                _running.RemoveAll(static task => task.IsCompleted);
                if (_running.Count >= ConcurrencyLimit)
                {
                    await Task.WhenAny(_running).ConfigureAwait(false);
                }
            }
        }
    }

    private async Task ApplyAsync(Invalidation invalidation)
    {
        try
        {
            if (invalidation.Kind == InvalidationKind.Clear)
            {
                await _cache.ClearAsync().ConfigureAwait(false);
                _pauseSeconds = 1;
            }
            else if (!await _cache.ApplyAsync(invalidation).ConfigureAwait(false))
            {
                _context.Diagnostics.OnDamaged();
            }
            else if (!invalidation.IsFromThisNode)
            {
                _context.Diagnostics.OnReceived();
            }
        }
        catch (Exception exception)
        {
            OnCacheFailed(exception);
        }
    }

    /// <summary>Reports an exception of the cache, which may have kept an entry, and clears it after a pause.</summary>
    public void OnCacheFailed(Exception exception)
    {
        if (!_stopping.IsCancellationRequested)
        {
            _context.Diagnostics.OnCacheFailed(exception);
            _ = _context.KeepRunningAsync("waiting to clear its memory", ClearLaterAsync, OnLoopFailed, _stopping);
        }
    }

    private async Task ClearLaterAsync()
    {
        if (Interlocked.Exchange(ref _isClearPlanned, true))
        {
            return;
        }

        // Exponential backoff keeps a cache that always throws from being cleared constantly.
        TimeSpan pause = TimeSpan.FromSeconds(_pauseSeconds);
        _pauseSeconds = Math.Min(2 * _pauseSeconds, LongestPauseSeconds);
        try
        {
            await Task.Delay(pause, _context.Clock, _stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            Volatile.Write(ref _isClearPlanned, false);
        }

        if (!_stopping.IsCancellationRequested)
        {
            Clear(ClearReasons.Failure);
        }
    }
}
