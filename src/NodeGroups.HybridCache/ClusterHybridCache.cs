using System.Diagnostics;
using Microsoft.Extensions.Caching.Hybrid;

namespace NodeGroups.Caching;

/// <summary>Decorates the application's HybridCache: it publishes sets and removals as invalidations, and applies those
/// of other instances. Storing a factory's result publishes nothing. <see cref="ContextOverload"/> generates a
/// subclass at run time.</summary>
internal class ClusterHybridCache : HybridCache, ILocalCache, IDisposable
{
    /// <summary>The load whose factory result the base class is about to pass to <see cref="SetAsync"/>.</summary>
    private readonly AsyncLocal<Load?> _fillOfBaseClass = new();
    private readonly InnerCache _inner;
    private readonly CacheContext _context;
    private readonly InvalidationListener _listener;
    private readonly GuardedReads _reads;
    private readonly string _name;
    private SiblingCaches? _siblings;

    public ClusterHybridCache(InnerCache inner, string name, CacheContext context)
    {
        (_inner, _context) = (inner, context);
        _name = name;
        Sender = new InvalidationSender(context);
        _reads = new GuardedReads(this, inner, context);
        _listener = new InvalidationListener(context, Sender, this);
        _listener.Start("hybrid", name);
    }

    public InvalidationSender Sender { get; }

    private InvalidationHistory History => _inner.History;

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        if (!StateType<TState>.IsOfBaseClass || key is null)
        {
            return _reads.GetOrCreateAsync<TState, T>(key!, state, factory, null, options, tags, cancellationToken);
        }

        // The base class implements an overload that we do not override with this call and SetAsync. The field is set
        // after the factory has started, so that only the base class sees it.
        Load fill = new(History, LoadSource.Factory, key, History.Latest) { StartedAt = _context.Now };
        ValueTask<T> reading =
            _reads.GetOrCreateAsync<TState, T>(key, state, factory, null, options, tags, cancellationToken);
        _fillOfBaseClass.Value = fill;
        return reading;
    }

    /// <summary>The body of the overload that <see cref="ContextOverload"/> overrides.</summary>
    public ValueTask<T> GetOrCreateWithContextAsync<TState, TContext, T>(
        string key,
        TState state,
        Func<TState, TContext, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        CancellationToken cancellationToken) => _reads.GetOrCreateAsync<TState, T>(
            key,
            state,
            factory,
            static (factory, state, entryContext, token) =>
                ((Func<TState, TContext, CancellationToken, ValueTask<T>>)factory)((TState)state!, (TContext)entryContext!, token),
            options,
            tags,
            cancellationToken);

    /// <summary>Calls that overload of another cache. <see cref="ContextOverload"/> gives it its body.</summary>
    public virtual ValueTask<T> ForwardWithContextAsync<TState, T>(
        HybridCache cache,
        string key,
        TState state,
        Func<TState, object, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        CancellationToken cancellationToken) => throw new UnreachableException();

    public override async ValueTask SetAsync<T>(
        string key,
        T value,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        tags = tags is null or IReadOnlyCollection<string> ? tags : [.. tags];
        Load load = _fillOfBaseClass.Value
            ?? new Load(History, LoadSource.Caller, key, History.Latest) { StartedAt = _context.Now };
        load.Tags = [.. tags ?? []];
        load.MakeCurrent();
        if (load.Source == LoadSource.Caller)
        {
            await ChangeAsync(key, StoreAsync, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            await StoreAsync().ConfigureAwait(false);
        }

        ValueTask StoreAsync() => _inner.Cache.SetAsync(key, value, options, tags, cancellationToken);
    }

    // A received invalidation reaches these two methods if an outer decorator is connected too.
    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default) =>
        LocalInvalidationScope.Current is not null
            ? _inner.EvictAsync(key)
            : ChangeAsync(key, () => _inner.Cache.RemoveAsync(key, cancellationToken), cancellationToken);

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default) =>
        LocalInvalidationScope.Current switch
        {
            { Time: { } time } => _inner.EvictTagAsync(tag, time),
            not null => _inner.ClearMemoryAsync(),
            null when tag is null => _inner.Cache.RemoveByTagAsync(tag!, cancellationToken),
            null => ChangeTagAsync(tag, cancellationToken),
        };

    public void Join(SiblingCaches siblings)
    {
        _siblings = siblings;
        siblings.Add(this);
    }

    /// <summary>Returns whether another cache has the same node and topic.</summary>
    public bool IsSameAs(ClusterHybridCache other) => _name == other._name && _context.Node.Equals(other._context.Node);

    /// <inheritdoc cref="InvalidationListener.Receive(Invalidation)"/>
    public void Receive(Invalidation invalidation) => _listener.Receive(invalidation);

    public void Dispose()
    {
        _siblings?.Remove(this);
        _listener.Dispose();
        _inner.Dispose();
    }

    ValueTask ILocalCache.OnConnectedAsync() => ValueTask.CompletedTask;

    async ValueTask<bool> ILocalCache.ApplyAsync(Invalidation invalidation)
    {
        if (InvalidationText.Read(invalidation) is not { } text)
        {
            return false;
        }

        // A time in the future would keep a tag's entries uncached until then.
        long changed = Math.Clamp(invalidation.Times?.Changed ?? long.MaxValue, 0, _context.Now);
        if (invalidation is { IsFromThisNode: false, Kind: InvalidationKind.Key } && !History.LocalSetTimes.HasLater(text, changed, _context.Now))
        {
            await _inner.EvictAsync(text).ConfigureAwait(false);
        }
        else if (invalidation is { IsFromThisNode: false, Kind: InvalidationKind.Tag })
        {
            await _inner.EvictTagAsync(text, changed).ConfigureAwait(false);
        }

        if (invalidation.Kind == InvalidationKind.Key && _inner.L2Cache?.Fills.TakeStale(text, changed) is { } write)
        {
            // Later invalidations must not wait for the L2 cache.
            _ = UndoFillAsync(text, write);
        }

        return true;
    }

    ValueTask ILocalCache.ClearAsync() => _inner.ClearMemoryAsync();

    // Each change is published even if the inner cache throws: the data behind the cache has changed all the same.
    private async ValueTask ChangeAsync(string? key, Func<ValueTask> change, CancellationToken cancellationToken)
    {
        if (key is null)
        {
            await change().ConfigureAwait(false);
            return;
        }

        long began = _context.Now;
        History.BeginChange(key);
        try
        {
            await change().ConfigureAwait(false);
        }
        finally
        {
            History.EndChange(key);
            await PublishAsync(InvalidationKind.Key, key, began, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask ChangeTagAsync(string tag, CancellationToken cancellationToken)
    {
        long began = _context.Now;
        try
        {
            await _inner.RemoveByTagAsync(tag, began, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await PublishAsync(InvalidationKind.Tag, tag, began, cancellationToken).ConfigureAwait(false);
        }
    }

    private ValueTask PublishAsync(InvalidationKind kind, string text, long began, CancellationToken cancellationToken)
    {
        Invalidation invalidation = InvalidationText.Create(kind, text) with { Times = (began, _context.Now) };
        _siblings?.Notify(this, invalidation);
        return Sender.SendAsync(invalidation, cancellationToken);
    }

    /// <summary>Removes a stale factory result that reached the L2 cache after the change that invalidated
    /// it.</summary>
    private async Task UndoFillAsync(string key, FillWrite write)
    {
        try
        {
            if (await _inner.L2Cache!.StillHasAsync(key, write).ConfigureAwait(false))
            {
                // Other instances may have copied the value. A time of 0 keeps them from undoing their own writes.
                await _inner.Cache.RemoveAsync(key).ConfigureAwait(false);
                await _inner.EvictAsync(key).ConfigureAwait(false);
                await PublishAsync(InvalidationKind.Key, key, began: 0, default).ConfigureAwait(false);
            }
        }
        catch (Exception exception)
        {
            _context.Diagnostics.OnUndoFailed(exception);
        }
    }

    /// <summary>Detects whether a factory's state type comes from an overload that HybridCache's base class
    /// implements.</summary>
    private static class StateType<TState>
    {
        public static readonly bool IsOfBaseClass = typeof(TState).DeclaringType == typeof(HybridCache);
    }
}
