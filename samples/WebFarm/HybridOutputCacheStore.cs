using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Hybrid;

namespace WebFarm;

/// <summary>Keeps pages in each instance's memory, and evicts them on all instances.</summary>
internal sealed class HybridOutputCacheStore(HybridCache cache) : IOutputCacheStore
{
    private const HybridCacheEntryFlags InMemory = HybridCacheEntryFlags.DisableDistributedCache;

    public ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken)
    {
        HybridCacheEntryOptions options = new() { Flags = InMemory | HybridCacheEntryFlags.DisableUnderlyingData };
        return cache.GetOrCreateAsync<byte[]?>(Hash(key), _ => default, options, null, cancellationToken);
    }

    // HybridCache.SetAsync would evict the page on the other instances.
    public async ValueTask SetAsync(
        string key, byte[] value, string[]? tags, TimeSpan validFor, CancellationToken cancellationToken)
    {
        HybridCacheEntryOptions options = new() { Flags = InMemory, Expiration = validFor, LocalCacheExpiration = validFor };
        await cache.GetOrCreateAsync(Hash(key), _ => ValueTask.FromResult(value), options, tags, cancellationToken);
    }

    public ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken) =>
        cache.RemoveByTagAsync(tag, cancellationToken);

    // The framework's keys have control characters, which HybridCache refuses.
    private static string Hash(string key) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(key)));
}
