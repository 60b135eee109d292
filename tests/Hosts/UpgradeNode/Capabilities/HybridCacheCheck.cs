using Microsoft.Extensions.Caching.Hybrid;

namespace NodeGroups.UpgradeHost;

/// <summary>The check of invalidations for HybridCache.</summary>
internal sealed class HybridCacheCheck(string self, HybridCache cache) : CacheCheck(self)
{
    private static readonly HybridCacheEntryOptions s_fill =
        new() { Expiration = Lifetime, LocalCacheExpiration = Lifetime };

    private static readonly HybridCacheEntryOptions s_readOnly =
        new() { Flags = HybridCacheEntryFlags.DisableUnderlyingData };

    protected override async Task FillAsync(string key, string tag) =>
        await cache.GetOrCreateAsync(key, _ => ValueTask.FromResult("old"), s_fill, [tag]);

    protected override async Task<bool> ContainsAsync(string key) =>
        await cache.GetOrCreateAsync(key, _ => ValueTask.FromResult<string?>(null), s_readOnly) is not null;

    protected override ValueTask RemoveAsync(string key) => cache.RemoveAsync(key);

    protected override ValueTask SetAsync(string key) => cache.SetAsync(key, "new");

    protected override ValueTask RemoveByTagAsync(string tag) => cache.RemoveByTagAsync(tag);
}
