using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Options;

namespace NodeGroups.Caching.Tests;

/// <summary>A second level that records its changes, and whose operations a test can delay. Unless it does, each is
/// over when it returns, also one that a cache starts in the background.</summary>
/// <param name="store">Where the entries are; null for memory.</param>
internal class SecondLevel(IDistributedCache? store = null) : IDistributedCache
{
    private const string MarkerPrefix = "marker-";

    /// <summary>The caches judge the age of an entry themselves, perhaps by a test's clock.</summary>
    private static readonly DistributedCacheEntryOptions s_forAnHour =
        new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromHours(1) };

    private readonly IDistributedCache _store =
        store ?? new MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions()));

    private readonly string _prefix = $"{Guid.NewGuid():N}:";

    /// <summary>Gets each change so far, as "set KEY" or "remove KEY".</summary>
    public ConcurrentQueue<string> Changes { get; } = [];

    public ConcurrentDictionary<string, byte[]> Content { get; } = [];

    public Func<string, Task> BeforeRead { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Gets or sets what a read awaits after it has found its result.</summary>
    public Func<string, Task> AfterRead { get; set; } = static _ => Task.CompletedTask;

    public Func<string, Task> BeforeWrite { get; set; } = static _ => Task.CompletedTask;

    public Func<string, Task> BeforeRemoval { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Returns a new key whose removal a second level ignores. Tests wait for its notice.</summary>
    public static string CreateMarker() => $"{MarkerPrefix}{Guid.NewGuid():N}";

    public byte[]? Get(string key) => _store.Get(_prefix + key) is { } value ? [.. value] : null;

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        token.ThrowIfCancellationRequested();
        await BeforeRead(key);
        byte[]? value = Get(key);
        await AfterRead(key);
        return value;
    }

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options)
    {
        _store.Set(_prefix + key, Content[key] = [.. value], s_forAnHour);
        Changes.Enqueue($"set {key}");
    }

    public async Task SetAsync(
        string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        token.ThrowIfCancellationRequested();
        await BeforeWrite(key);
        Set(key, value, options);
    }

    public void Remove(string key)
    {
        _store.Remove(_prefix + key);
        Content.TryRemove(key, out _);
        Changes.Enqueue($"remove {key}");
    }

    public async Task RemoveAsync(string key, CancellationToken token = default)
    {
        token.ThrowIfCancellationRequested();
        if (!key.Contains(MarkerPrefix, StringComparison.Ordinal))
        {
            await BeforeRemoval(key);
            Remove(key);
        }
    }

    public void Refresh(string key)
    {
    }

    public Task RefreshAsync(string key, CancellationToken token = default) => Task.CompletedTask;
}

/// <summary>A second level with the methods for buffers, which HybridCache prefers.</summary>
internal sealed class BufferedSecondLevel(IDistributedCache? store) : SecondLevel(store), IBufferDistributedCache
{
    public bool TryGet(string key, IBufferWriter<byte> destination) => throw new NotSupportedException();

    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default)
    {
        byte[]? value = await GetAsync(key, token);
        destination.Write(value);
        return value is not null;
    }

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
        throw new NotSupportedException();

    public ValueTask SetAsync(
        string key,
        ReadOnlySequence<byte> value,
        DistributedCacheEntryOptions options,
        CancellationToken token = default) =>
        new(SetAsync(key, value.ToArray(), options, token));
}
