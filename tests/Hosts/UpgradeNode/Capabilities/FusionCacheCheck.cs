using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.UpgradeHost;

/// <summary>The check of invalidations for FusionCache.</summary>
internal sealed class FusionCacheCheck(string self, IFusionCache cache) : CacheCheck(self)
{
    protected override async Task FillAsync(string key, string tag) =>
        await cache.GetOrSetAsync(key, "old", new FusionCacheEntryOptions(Lifetime), [tag]);

    protected override async Task<bool> ContainsAsync(string key) => (await cache.TryGetAsync<string>(key)).HasValue;

    protected override ValueTask RemoveAsync(string key) => cache.RemoveAsync(key);

    protected override ValueTask SetAsync(string key) => cache.SetAsync(key, "new");

    protected override ValueTask RemoveByTagAsync(string tag) => cache.RemoveByTagAsync(tag);
}
