using Microsoft.Extensions.Caching.Memory;

namespace NodeGroups.Caching;

/// <summary>Wraps a custom <see cref="IMemoryCache"/> and tracks its keys, which the interface cannot list, so that
/// FusionCache's entries can all be expired. Thread-safe.</summary>
internal sealed class KeyTrackingMemoryCache(IMemoryCache memory) : IMemoryCache
{
    private readonly Lock _lock = new();

    /// <summary>A key can have several entries, because the eviction of a replaced entry is reported late.</summary>
    private readonly Dictionary<object, int> _entryCounts = [];

    public object[] Keys
    {
        get
        {
            lock (_lock)
            {
                return [.. _entryCounts.Keys];
            }
        }
    }

    public ICacheEntry CreateEntry(object key)
    {
        ICacheEntry entry = memory.CreateEntry(key);
        Count(key, 1);
        return entry.RegisterPostEvictionCallback((_, _, _, _) => Count(key, -1));
    }

    public bool TryGetValue(object key, out object? value) => memory.TryGetValue(key, out value);

    public void Remove(object key) => memory.Remove(key);

    public void Dispose() => memory.Dispose();

    private void Count(object key, int change)
    {
        lock (_lock)
        {
            _entryCounts[key] = _entryCounts.GetValueOrDefault(key) + change;
            if (_entryCounts[key] == 0)
            {
                _entryCounts.Remove(key);
            }
        }
    }
}
