using Microsoft.Extensions.Caching.Memory;
using NodeGroups.Benchmarks.Peers;

namespace NodeGroups.Benchmarks.Caches;

/// <summary>The memory level of a cache. It counts the removals of entries, in the same way for each framework.
/// </summary>
internal sealed class WatchedMemory(DeliveryCounter removals) : IMemoryCache
{
    private readonly MemoryCache _memory = new(new MemoryCacheOptions());

    public ICacheEntry CreateEntry(object key) => _memory.CreateEntry(key);

    public bool TryGetValue(object key, out object? value) => _memory.TryGetValue(key, out value);

    public void Remove(object key)
    {
        bool isPresent = _memory.TryGetValue(key, out _);
        _memory.Remove(key);
        if (isPresent)
        {
            removals.Add();
        }
    }

    public void Dispose() => _memory.Dispose();
}
