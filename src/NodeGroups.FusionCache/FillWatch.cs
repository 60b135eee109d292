using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion.Backplane;
using ZiggyCreatures.Caching.Fusion.Locking;

namespace NodeGroups.Caching;

/// <summary>When a fill began, and when it was in memory but not yet in the second level, in ticks of UTC.</summary>
internal sealed record Fill(string Key, long Began, long Stored);

/// <summary>Tells a fill from a <c>Set</c>, whose messages are alike. Only a fill holds its key's lock, and the method that
/// releases the lock goes on to publish.</summary>
internal sealed class FillWatch(IFusionCacheMemoryLocker locker) : IFusionCacheMemoryLocker
{
    private readonly AsyncLocal<Fill?> _last = new();

    /// <summary>Gets or sets what to call when a value is in memory, from a factory or the second level, and other
    /// callers still wait for it.</summary>
    public Action<Fill>? Stored { get; set; }

    private static long Now => TimeProvider.System.GetUtcNow().UtcTicks;

    /// <returns>The fill that the caller is publishing; null for any other change.</returns>
    public Fill? FillOf(BackplaneMessage message) =>
        message.Action == BackplaneMessageAction.EntrySet
        && _last.Value is { } fill && fill.Key == message.CacheKey && message.Timestamp < fill.Stored
            ? fill
            : null;

    public async ValueTask<object?> AcquireLockAsync(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        TimeSpan timeout,
        ILogger? logger,
        CancellationToken token) => Hold(
            await locker.AcquireLockAsync(cacheName, cacheInstanceId, operationId, key, timeout, logger, token)
                .ConfigureAwait(false));

    public object? AcquireLock(
        string cacheName,
        string cacheInstanceId,
        string operationId,
        string key,
        TimeSpan timeout,
        ILogger? logger,
        CancellationToken token) =>
        Hold(locker.AcquireLock(cacheName, cacheInstanceId, operationId, key, timeout, logger, token));

    public void ReleaseLock(
        string cacheName, string cacheInstanceId, string operationId, string key, object? lockObj, ILogger? logger)
    {
        HeldLock? held = lockObj as HeldLock;
        try
        {
            if (held is not null)
            {
                _last.Value = new Fill(key, held.Since, Now);
                Stored?.Invoke(_last.Value);
            }
        }
        finally
        {
            locker.ReleaseLock(cacheName, cacheInstanceId, operationId, key, held?.Inner ?? lockObj, logger);
        }
    }

    public void Dispose() => locker.Dispose();

    private static HeldLock? Hold(object? inner) => inner is null ? null : new HeldLock(inner, Now);

    private sealed record HeldLock(object Inner, long Since);
}
