using System.Globalization;
using Microsoft.Extensions.Caching.Hybrid;

namespace NodeGroups.Caching;

/// <summary>Calls the application's factory for either overload of HybridCache's <c>GetOrCreateAsync</c>.</summary>
internal delegate ValueTask<T> FactoryCall<T>(Delegate factory, object? state, object? entryContext, CancellationToken token);

/// <summary>Runs HybridCache's <c>GetOrCreateAsync</c> so that a value which was invalidated while its factory ran is
/// neither stored nor returned to callers that arrived after the invalidation.</summary>
/// <remarks>
/// HybridCache lets later callers join a running factory, whose value may be stale by then. So an invalidated value is
/// thrown inside an exception: HybridCache stores nothing, and every caller catches it. A caller retries if any
/// invalidation came between the first call and its own. The other callers take the value from the exception.
/// </remarks>
internal sealed class GuardedReads(ClusterHybridCache outer, InnerCache inner, CacheContext context)
{
    private static readonly HybridCacheEntryOptions s_uncached =
        new() { Flags = HybridCacheEntryFlags.DisableLocalCache | HybridCacheEntryFlags.DisableDistributedCache };

    private long _copies;

    /// <summary>Reads a value. <c>callWithContext</c> is null for a factory that takes no entry context.</summary>
    public ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Delegate factory,
        FactoryCall<T>? callWithContext,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        CancellationToken token)
    {
        // The tags are enumerated again later.
        tags = tags is null or IReadOnlyCollection<string> ? tags : [.. tags];
        FactoryCall<T> call = callWithContext ?? (static (factory, state, _, token) =>
            ((Func<TState, CancellationToken, ValueTask<T>>)factory)((TState)state!, token));
        Read<T> read = new(this, inner.History.Latest, key, tags, state, factory, call, TakesContext: callWithContext is not null);
        ValueTask<T> reading = StartAsync(read, options, token);
        return reading.IsCompletedSuccessfully ? reading : FinishAsync(reading, read, options, token);
    }

    private ValueTask<T> StartAsync<T>(
        in Read<T> read, HybridCacheEntryOptions? options, CancellationToken token) =>
        !read.TakesContext
            ? inner.Cache.GetOrCreateAsync(
                read.Key,
                read,
                static (read, token) => read.Owner.FillAsync(read, entryContext: null, token),
                options,
                read.Tags,
                token)
            : outer.ForwardWithContextAsync(
                inner.Cache,
                read.Key,
                read,
                static (read, entryContext, token) => read.Owner.FillAsync(read, entryContext, token),
                options,
                read.Tags,
                token);

    private async ValueTask<T> FinishAsync<T>(
        ValueTask<T> reading, Read<T> read, HybridCacheEntryOptions? options, CancellationToken token)
    {
        while (true)
        {
            try
            {
                return await reading.ConfigureAwait(false);
            }
            catch (StaleValueException<T> stale) when (stale.Owner == this && stale.Key == read.Key)
            {
                if (read.Number <= stale.Number)
                {
                    return await CopyAsync(stale.Value).ConfigureAwait(false);
                }

                // This caller may know of the change. The next factory starts after it arrived, so that value is recent
                // enough.
                reading = StartAsync(read with { Number = inner.History.Latest }, options, token);
            }
        }
    }

    /// <summary>Makes the inner cache copy a mutable value, as it does for each caller. The key is unique, or calls
    /// would be joined.</summary>
    private ValueTask<T> CopyAsync<T>(T value) => inner.Cache.GetOrCreateAsync(
        string.Create(CultureInfo.InvariantCulture, $"nodegroups.copy.{Interlocked.Increment(ref _copies)}"),
        value,
        static (value, _) => new ValueTask<T>(value),
        s_uncached);

    /// <summary>It must not be <c>async</c>; see <see cref="Load"/>.</summary>
    private ValueTask<T> FillAsync<T>(in Read<T> read, object? entryContext, CancellationToken token)
    {
        // HybridCache runs the factory for a null key, and stores nothing.
        if (read.Key is null)
        {
            return read.RunFactoryAsync(entryContext, token);
        }

        Load load = new(inner.History, LoadSource.Factory, read.Key, read.Number)
        {
            Tags = [.. read.Tags ?? []],
            StartedAt = context.Now,
        };
        return GuardAsync(read, load.MakeCurrent(), entryContext, token);
    }

    private async ValueTask<T> GuardAsync<T>(
        Read<T> read, Load load, object? entryContext, CancellationToken token)
    {
        T value;
        bool isStale;
        load.BeginFactory();
        try
        {
            value = await read.RunFactoryAsync(entryContext, token).ConfigureAwait(false);
        }
        finally
        {
            isStale = load.EndFactory();
        }

        return isStale ? throw new StaleValueException<T>(this, read.Key, read.Number, value) : value;
    }

    /// <summary>The arguments of one <c>GetOrCreateAsync</c> call. <c>Number</c> is the last invalidation before the
    /// call.</summary>
    /// <remarks>Both overloads use this type, because calls that share a factory must agree on its state type. It must
    /// not be generic in the caller's state: our own cache could be the inner cache, so the type would nest endlessly,
    /// and the native compiler would reject the assembly.</remarks>
    private readonly record struct Read<T>(
        GuardedReads Owner,
        long Number,
        string Key,
        IEnumerable<string>? Tags,
        object? State,
        Delegate Factory,
        FactoryCall<T> Call,
        bool TakesContext)
    {
        public ValueTask<T> RunFactoryAsync(object? entryContext, CancellationToken token) => Call(Factory, State, entryContext, token);
    }

    /// <summary>Carries an invalidated factory result to the waiting callers without letting HybridCache store
    /// it.</summary>
    private sealed class StaleValueException<T>(GuardedReads owner, string key, long number, T value)
        : Exception("The entry was invalidated while its factory ran. NodeGroups handles this exception.")
    {
        public GuardedReads Owner => owner;

        public string Key => key;

        public long Number => number;

        public T Value => value;
    }
}
