using Microsoft.Extensions.Caching.Memory;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;
using ZiggyCreatures.Caching.Fusion.Internals.Distributed;
using ZiggyCreatures.Caching.Fusion.Locking;

namespace NodeGroups.Caching;

/// <summary>Gives direct access to the in-memory (L1) entries of one FusionCache, to expire them without affecting the
/// L2 cache or other instances.</summary>
internal sealed class CacheMemory
{
    private readonly Type _entryType = Type.GetType(FusionInternals.EntryType, throwOnError: true)!;
    private readonly FusionCache _cache;
    private readonly IMemoryCache _memory;

    private CacheMemory(FusionCache cache)
    {
        _cache = cache;
        Options = FusionInternals.OptionsOf(cache);
        ref IMemoryCache memory = ref FusionInternals.MemoryOf(cache);
        _memory =
            memory = memory is MemoryCache or KeyTrackingMemoryCache ? memory : new KeyTrackingMemoryCache(memory);
        ref IFusionCacheMemoryLocker locker = ref FusionInternals.LockerOf(cache);
        locker = Fills = locker as FillDetector ?? new FillDetector(locker);
    }

    public IFusionCache Cache => _cache;

    public FusionCacheOptions Options { get; }

    public FillDetector Fills { get; }

    /// <summary>Returns the part of FusionCache that has subscribed; null if the handlers are somebody else's.</summary>
    public static object? SubscriberOf(BackplaneSubscriptionOptions subscription) =>
        new[] { subscription.IncomingMessageHandlerAsync?.Target, subscription.ConnectHandler?.Target }
            .FirstOrDefault(static target => target?.GetType().Assembly == typeof(FusionCache).Assembly);

    /// <returns>Null if the subscriber is not a FusionCache, or its internals have changed.</returns>
    public static CacheMemory? Find(BackplaneSubscriptionOptions subscription)
    {
        try
        {
            return SubscriberOf(subscription) is { } subscriber ? Open(FusionInternals.CacheOf(subscriber)) : null;
        }
        catch (Exception exception) when (exception is MissingMemberException or TypeLoadException or InvalidCastException)
        {
            return null;
        }
    }

    /// <returns>The time of a tag's last removal, as far as memory has it; else 0.</returns>
    public long TimeOfTag(string key) =>
        FindEntry(key) is { } entry ? FusionInternals.ValueOf<object>(entry) as long? ?? 0 : 0;

    /// <summary>Expires an entry if it is older than a time. It remains as a fail-safe value.</summary>
    public void Expire(string key, long before)
    {
        if (FindEntry(key) is { } entry && FusionInternals.StampOf(entry) < before)
        {
            FusionInternals.SetExpiry(entry, 0);
        }
    }

    /// <summary>Expires all entries. Tag times go first, because they decide whether refetched entries are
    /// valid.</summary>
    public void ExpireAll(CacheKeys keys)
    {
        if (_cache.HasDistributedCache)
        {
            ExpireAll(key => keys.HasPrefix(key) && keys.IsTag(key));
            Volatile.Write(ref FusionInternals.ClearRemoveTimestamp(_cache), -1);
            Volatile.Write(ref FusionInternals.ClearExpireTimestamp(_cache), -1);
        }

        ExpireAll(key => keys.HasPrefix(key) && !keys.IsTag(key));
    }

    /// <summary>Calls each unsafe accessor once, because a missing member is detected only by a call.</summary>
    private static CacheMemory Open(FusionCache cache)
    {
        FusionCacheDistributedEntry<long> probe = new();
        FusionInternals.SetExpiry(probe, FusionInternals.StampOf(probe));
        _ = (FusionInternals.MetadataOf(probe), FusionInternals.ValueOf<long>(probe));
        _ = (FusionInternals.ClearRemoveTimestamp(cache), FusionInternals.ClearExpireTimestamp(cache));
        return new CacheMemory(cache);
    }

    private void ExpireAll(Func<string, bool> isChosen)
    {
        IEnumerable<object> keys = (_memory as MemoryCache)?.Keys ?? ((KeyTrackingMemoryCache)_memory).Keys;
        foreach (string key in keys.OfType<string>().Where(isChosen))
        {
            Expire(key, before: long.MaxValue);

            // With this option, an expired entry would hide the L2 entry. An entry without metadata has no fail-safe.
            if (_cache.HasDistributedCache && FindEntry(key) is { } entry
                && (_cache.DefaultEntryOptions.SkipDistributedCacheReadWhenStale
                    || FusionInternals.MetadataOf(entry) is null))
            {
                _memory.Remove(key);
            }
        }
    }

    /// <summary>The application may keep entries of its own in the same memory.</summary>
    private object? FindEntry(string key) =>
        _memory.TryGetValue(key, out object? entry) && _entryType.IsInstanceOfType(entry) ? entry : null;
}
