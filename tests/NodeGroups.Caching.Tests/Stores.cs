using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;

namespace NodeGroups.Caching.Tests;

/// <summary>A memory level that tells when a key is removed, and lets a test interfere with that.</summary>
internal sealed class WatchedMemory : IMemoryCache
{
    private readonly MemoryCache _memory = new(new MemoryCacheOptions());
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _awaited = new();

    public Action<string>? Removing { get; set; }

    /// <summary>Completes at the next removal of a key, which may have a prefix.</summary>
    public Task WhenRemoved(string key) =>
        (_awaited[key] = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public ICacheEntry CreateEntry(object key) => _memory.CreateEntry(key);

    public bool TryGetValue(object key, out object? value) => _memory.TryGetValue(key, out value);

    public void Remove(object key)
    {
        string name = ((string)key).Split(':')[^1];
        Removing?.Invoke(name);
        _memory.Remove(key);
        _awaited.GetValueOrDefault(name)?.TrySetResult();
    }

    public void Dispose() => _memory.Dispose();
}

/// <summary>A second level whose operations a test can delay.</summary>
internal sealed class SecondLevel : IDistributedCache
{
    private readonly ConcurrentDictionary<string, byte[]> _entries = new();

    /// <summary>Gets or sets what a read awaits after it has found its result.</summary>
    public Func<string, Task> AfterRead { get; set; } = static _ => Task.CompletedTask;

    public Func<string, Task> BeforeRemoval { get; set; } = static _ => Task.CompletedTask;

    public byte[]? Get(string key) => _entries.GetValueOrDefault(key);

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        byte[]? value = Get(key);
        await AfterRead(key);
        return value;
    }

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => _entries[key] = [.. value];

    public Task SetAsync(
        string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        Set(key, value, options);
        return Task.CompletedTask;
    }

    public void Remove(string key) => _entries.TryRemove(key, out _);

    public async Task RemoveAsync(string key, CancellationToken token = default)
    {
        await BeforeRemoval(key);
        Remove(key);
    }

    public void Refresh(string key)
    {
    }

    public Task RefreshAsync(string key, CancellationToken token = default) => Task.CompletedTask;
}
