using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion.Locking;

namespace NodeGroups.Caching.Tests;

/// <summary>The wrappers that the backplane puts around the memory and the locks of a FusionCache.</summary>
internal sealed class FusionWrapperTests
{
    [Test]
    public void Key_should_be_listed_until_its_last_entry_has_ended()
    {
        using KeyTrackingMemoryCache memory = new(new MemoryCache(new MemoryCacheOptions()));
        using ICacheEntry replaced = memory.CreateEntry("tea");
        using ICacheEntry latest = memory.CreateEntry("tea");

        End(replaced);
        Assert.That(memory.Keys, Is.EqualTo(["tea"]));

        End(latest);
        Assert.That(memory.Keys, Is.Empty);

        static void End(ICacheEntry entry) =>
            entry.PostEvictionCallbacks.Single().EvictionCallback!(entry.Key, null, EvictionReason.Removed, null);
    }

    [Test]
    public void Lock_that_was_not_acquired_should_not_seem_to_be_held()
    {
        using FillDetector watch = new(new TakenLocks());

        Assert.That(watch.AcquireLock("cache", "instance", "read", "tea", TimeSpan.Zero, null, CancellationToken.None), Is.Null);
    }

    private sealed class TakenLocks : IFusionCacheMemoryLocker
    {
        public ValueTask<object?> AcquireLockAsync(
            string cacheName,
            string cacheInstanceId,
            string operationId,
            string key,
            TimeSpan timeout,
            ILogger? logger,
            CancellationToken token) => default;

        public object? AcquireLock(
            string cacheName,
            string cacheInstanceId,
            string operationId,
            string key,
            TimeSpan timeout,
            ILogger? logger,
            CancellationToken token) => null;

        public void ReleaseLock(
            string cacheName, string cacheInstanceId, string operationId, string key, object? lockObj, ILogger? logger)
        {
        }

        public void Dispose()
        {
        }
    }
}
