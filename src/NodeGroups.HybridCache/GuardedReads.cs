using Microsoft.Extensions.Caching.Hybrid;

namespace NodeGroups.Caching;

/// <summary>Reads through a cache so that a value which an invalidation has overtaken does not stay in it.</summary>
/// <remarks>HybridCache stores what a factory returns even if the key was removed meanwhile. Removing it again is not
/// enough, since the write to the second level continues after the read has returned. So an overtaken factory ends
/// with an exception, which stores nothing.</remarks>
internal sealed class GuardedReads(HybridCache inner, InvalidationHistory history, Action<Exception> onFailure)
{
    private const HybridCacheEntryFlags Uncached =
        HybridCacheEntryFlags.DisableLocalCache | HybridCacheEntryFlags.DisableDistributedCache;

    public ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        CancellationToken cancellationToken)
    {
        // Calls with the same flags share a factory, and must agree on the type of its state.
        if ((options?.Flags & Uncached) == Uncached)
        {
            return inner.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);
        }

        // The tags are enumerated again later.
        tags = tags is null or IReadOnlyCollection<string> ? tags : [.. tags];
        Read<TState, T> read = new(history, history.Latest, key, tags, state, factory);
        ValueTask<T> reading = inner.GetOrCreateAsync(
            key, read, static (read, token) => read.RunFactoryAsync(token), options, tags, cancellationToken);
        return reading.IsCompletedSuccessfully && !read.IsOvertaken
            ? reading
            : FinishAsync(reading, read, options, cancellationToken);
    }

    private async ValueTask<T> FinishAsync<TState, T>(
        ValueTask<T> reading, Read<TState, T> read, HybridCacheEntryOptions? options, CancellationToken token)
    {
        T value;
        try
        {
            value = await reading.ConfigureAwait(false);
        }
        catch (OvertakenException<T> overtaken) when (overtaken.Key == read.Key)
        {
            // Callers that have joined the factory later may know of the change, and must not get the old value.
            if (read.Number <= overtaken.Number && overtaken.TryClaim())
            {
                return overtaken.Value;
            }

            HybridCacheEntryOptions uncached = new() { Flags = (options?.Flags ?? default) | Uncached };
            return await GetOrCreateAsync(read.Key, read.State, read.Factory, uncached, read.Tags, token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (read.IsOvertaken)
        {
            // Callers that have joined later keep the read running, and have to remove its result.
            history.RecordKey(read.Key);
            throw;
        }

        // The value came from the second level, or the invalidation came just after the factory.
        if (read.IsOvertaken)
        {
            await RemoveAsync(read.Key).ConfigureAwait(false);
        }

        return value;
    }

    private async Task RemoveAsync(string key)
    {
        try
        {
            await inner.RemoveAsync(key).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // Reads of HybridCache do not fail with the second level.
            onFailure(exception);
        }
    }

    /// <summary>One call. <c>Number</c> is that of the last invalidation before it.</summary>
    private readonly record struct Read<TState, T>(
        InvalidationHistory History,
        long Number,
        string Key,
        IEnumerable<string>? Tags,
        TState State,
        Func<TState, CancellationToken, ValueTask<T>> Factory)
    {
        public bool IsOvertaken => History.IsInvalidatedSince(Number, Key, Tags);

        public async ValueTask<T> RunFactoryAsync(CancellationToken token)
        {
            T value = await Factory(State, token).ConfigureAwait(false);
            return IsOvertaken ? throw new OvertakenException<T>(Key, Number, value) : value;
        }
    }

    /// <summary>Carries a value past the cache. Only one caller gets it, since it may be mutable.</summary>
    private sealed class OvertakenException<T>(string key, long number, T value)
        : Exception("The entry was invalidated while its factory ran. NodeGroups handles this exception.")
    {
        private bool _isClaimed;

        public string Key => key;

        public long Number => number;

        public T Value => value;

        public bool TryClaim() => !Interlocked.Exchange(ref _isClaimed, true);
    }
}
