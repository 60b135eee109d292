using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Internal;

namespace NodeGroups.Caching.Tests;

/// <summary>A memory level that tells when a key is removed, and lets a test interfere with that.</summary>
internal sealed class WatchedMemory(ISystemClock? clock = null) : IMemoryCache
{
    private readonly MemoryCache _memory = new(new MemoryCacheOptions { Clock = clock });
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _awaited = new();

    public Action<string>? Removing { get; set; }

    public Action? Storing { get; set; }

    /// <summary>Completes at the next removal of a key, which may have a prefix.</summary>
    public Task WhenRemoved(string key) =>
        (_awaited[key] = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public ICacheEntry CreateEntry(object key)
    {
        Storing?.Invoke();
        return _memory.CreateEntry(key);
    }

    public bool TryGetValue(object key, out object? value) => _memory.TryGetValue(key, out value);

    public void Remove(object key)
    {
        ArgumentNullException.ThrowIfNull(key);
        string name = ((string)key).Split(':')[^1];
        Removing?.Invoke(name);
        _memory.Remove(key);
        _awaited.GetValueOrDefault(name)?.TrySetResult();
    }

    public void Dispose() => _memory.Dispose();
}
