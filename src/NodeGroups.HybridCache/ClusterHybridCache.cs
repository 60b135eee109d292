using Microsoft.Extensions.Caching.Hybrid;

namespace NodeGroups.Caching;

/// <summary>Wraps a cache: publishes its changes, and applies those of other instances. Fills publish nothing.
/// </summary>
internal sealed class ClusterHybridCache : HybridCache, ILocalCache, IDisposable
{
    private readonly InvalidationHistory _history = new();
    private readonly HybridCache _inner;
    private readonly bool _ownsInner;
    private readonly CacheContext _context;
    private readonly NoticeListener _listener;
    private readonly GuardedReads _reads;

    public ClusterHybridCache(HybridCache inner, bool ownsInner, string name, CacheContext context)
    {
        (_inner, _ownsInner, _context) = (inner, ownsInner, context);
        Sender = new NoticeSender(context);
        _listener = new NoticeListener(context, Sender, this);
        _reads = new GuardedReads(inner, _history, _listener.OnCacheFailed);
        _listener.Start("hybrid", name);
    }

    public NoticeSender Sender { get; }

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(factory);
        _context.RecordUse();
        return _reads.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);
    }

    // Each change is published even if the inner cache throws: the data behind the cache has changed all the same.
    public override async ValueTask SetAsync<T>(
        string key,
        T value,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        Notice notice = TextNotices.Create(NoticeKind.Key, key, nameof(key));
        _context.RecordUse();
        _history.RecordKey(key);
        try
        {
            await _inner.SetAsync(key, value, options, tags, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // A read that has started in between may have found the old value in the second level.
            _history.RecordKey(key);
            await Sender.SendAsync(notice, cancellationToken).ConfigureAwait(false);
        }
    }

    public override async ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default)
    {
        Notice notice = TextNotices.Create(NoticeKind.Key, key, nameof(key));
        try
        {
            await RemoveKeyAsync(key, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await Sender.SendAsync(notice, cancellationToken).ConfigureAwait(false);
        }

        // While the second level was removing the entry, a read may have copied it back into memory.
        await RemoveKeyAsync(key, cancellationToken).ConfigureAwait(false);
    }

    public override async ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default)
    {
        Notice notice = TextNotices.Create(NoticeKind.Tag, tag, nameof(tag));
        try
        {
            await RemoveTagAsync(tag, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await Sender.SendAsync(notice, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        if (_ownsInner)
        {
            (_inner as IDisposable)?.Dispose();
        }
    }

    ValueTask ILocalCache.OnConnectedAsync() => ValueTask.CompletedTask;

    async ValueTask<bool> ILocalCache.ApplyAsync(Notice notice)
    {
        string? text = TextNotices.Read(notice);
        if (text is null || notice.IsFromThisNode)
        {
            return text is not null;
        }

        if (notice.Kind == NoticeKind.Key)
        {
            await RemoveKeyAsync(text, default).ConfigureAwait(false);
        }
        else
        {
            await RemoveTagAsync(text, default).ConfigureAwait(false);
        }

        return true;
    }

    ValueTask ILocalCache.ClearAsync() => RemoveTagAsync(InvalidationHistory.AllTag, default);

    // The record comes first. A read then either sees it, or has stored its value before the removal.
    private ValueTask RemoveKeyAsync(string key, CancellationToken cancellationToken)
    {
        _history.RecordKey(key);
        return _inner.RemoveAsync(key, cancellationToken);
    }

    private ValueTask RemoveTagAsync(string tag, CancellationToken cancellationToken)
    {
        _history.RecordTag(tag);
        return _inner.RemoveByTagAsync(tag, cancellationToken);
    }
}
