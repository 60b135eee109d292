using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Primitives;

namespace NodeGroups.Caching;

/// <summary>The memory of the inner cache. It does not store an overtaken value, which would replace a newer one.
/// </summary>
/// <param name="memory">The container's memory, which also has entries of others.</param>
/// <param name="history">The cache's history.</param>
/// <param name="hasSecondLevel">Tells whether entries have to end by our record of tags instead of the cache's.</param>
internal sealed class GuardedMemory(IMemoryCache memory, InvalidationHistory history, Func<bool> hasSecondLevel)
    : IMemoryCache
{
    public bool TryGetValue(object key, out object? value) => memory.TryGetValue(key, out value);

    public ICacheEntry CreateEntry(object key)
    {
        ICacheEntry entry = memory.CreateEntry(key);
        if (Load.CurrentOf(history) is not { } load)
        {
            return entry;
        }

        if (hasSecondLevel())
        {
            entry.ExpirationTokens.Add(load);
        }
        else if (load is { Source: LoadSource.Caller, Key: not null })
        {
            history.OwnSets.Record(load.Key, load.StartedAt);
        }

        return load.Source == LoadSource.Caller ? entry : new GuardedEntry(entry, load, history);
    }

    public void Remove(object key) => memory.Remove(key);

    public MemoryCacheStatistics? GetCurrentStatistics() => memory.GetCurrentStatistics();

    public void Dispose()
    {
        // The container owns the memory.
    }

    private sealed class GuardedEntry(ICacheEntry entry, Load load, InvalidationHistory history) : ICacheEntry
    {
        public object Key => entry.Key;

        public object? Value { get; set; }

        public DateTimeOffset? AbsoluteExpiration
        {
            get => entry.AbsoluteExpiration;
            set => entry.AbsoluteExpiration = value;
        }

        public TimeSpan? AbsoluteExpirationRelativeToNow
        {
            get => entry.AbsoluteExpirationRelativeToNow;
            set => entry.AbsoluteExpirationRelativeToNow = value;
        }

        public TimeSpan? SlidingExpiration { get => entry.SlidingExpiration; set => entry.SlidingExpiration = value; }

        public CacheItemPriority Priority { get => entry.Priority; set => entry.Priority = value; }

        public long? Size { get => entry.Size; set => entry.Size = value; }

        public IList<IChangeToken> ExpirationTokens => entry.ExpirationTokens;

        public IList<PostEvictionCallbackRegistration> PostEvictionCallbacks => entry.PostEvictionCallbacks;

        /// <summary>Stores the entry. A memory drops one that has got no value.</summary>
        public void Dispose()
        {
            lock (history.Lock)
            {
                if (!load.IsOvertaken)
                {
                    entry.Value = Value;
                }

                entry.Dispose();
            }
        }
    }
}
