using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion.Backplane;
using ZiggyCreatures.Caching.Fusion.Locking;

namespace NodeGroups.Caching;

/// <summary>The time span, in UTC ticks, of a <em>fill</em>: FusionCache's load of a key after a miss. It shows whether
/// a change overlapped the load. The span is that of the key's lock, which FusionCache releases before it writes the L2
/// cache.</summary>
internal sealed record Fill(string Key, long Began, long Stored);

/// <summary>Wraps FusionCache's key locks to distinguish a load after a miss (a fill) from an explicit
/// <c>Set</c>.</summary>
/// <remarks>Both publish the same backplane message. But only a fill takes its key's lock, and it publishes just after
/// releasing the lock. So each release is kept in an <c>AsyncLocal</c>, where the publication finds it.</remarks>
internal sealed class FillDetector(IFusionCacheMemoryLocker locker) : IFusionCacheMemoryLocker
{
    private readonly AsyncLocal<Fill?> _last = new();

    /// <summary>Gets or sets the callback for when a loaded value is in memory, and other callers are still waiting for
    /// it.</summary>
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

    /// <summary>One of FusionCache's key locks, with the time at which it was acquired.</summary>
    private sealed record HeldLock(object Inner, long Since);
}
