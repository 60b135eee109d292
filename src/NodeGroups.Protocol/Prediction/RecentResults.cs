namespace NodeGroups.Gossip;

/// <summary>Caches the latest results of a pure function.</summary>
/// <remarks>Thread-safe without a lock: if two results are added at the same time, one may be lost and computed
/// again.</remarks>
/// <param name="compute">The function. It must always return the same result for the same key.</param>
internal sealed class RecentResults<TKey, TValue>(Func<TKey, TValue> compute)
    where TKey : IEquatable<TKey>
{
    private const uint Limit = 16;
    private readonly Entry?[] _entries = new Entry?[Limit];
    private uint _next;

    /// <summary>Gets the result for a key.</summary>
    public TValue this[TKey key]
    {
        get
        {
            foreach (Entry? entry in _entries)
            {
                if (entry is not null && entry.Key.Equals(key))
                {
                    return entry.Value;
                }
            }

            TValue value = compute(key);
            _entries[_next++ % Limit] = new Entry(key, value);
            return value;
        }
    }

    private sealed record Entry(TKey Key, TValue Value);
}
