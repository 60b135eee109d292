using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.Caching;

/// <summary>Knows the keys under which one FusionCache stores its entries, its tags and the time of its last
/// <c>Clear</c>.</summary>
internal sealed class CacheKeys(FusionCacheOptions options)
{
    private readonly string _prefix = options.CacheKeyPrefix ?? string.Empty;
    private readonly string _tagPrefix = options.InternalStrings.TagCacheKeyPrefix;

    /// <summary>Gets the key of the tag that removes all entries, including fail-safe values.</summary>
    public string Clear { get; } =
        options.CacheKeyPrefix + options.InternalStrings.TagCacheKeyPrefix + options.InternalStrings.ClearRemoveTag;

    /// <summary>Returns whether a key in a shared memory cache can belong to this cache.</summary>
    public bool HasPrefix(string key) => key.StartsWith(_prefix, StringComparison.Ordinal);

    /// <summary>Returns whether a key is that of a tag, also if the cache's prefix is unknown.</summary>
    public bool IsTag(string key) => key.Contains(_tagPrefix, StringComparison.Ordinal);

    /// <summary>Returns a message's key as the application has written it.</summary>
    public string WithoutPrefix(string key) => HasPrefix(key) ? key[_prefix.Length..] : key;
}
