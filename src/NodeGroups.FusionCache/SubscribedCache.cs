using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace NodeGroups.Caching;

/// <summary>Changes a FusionCache through the handlers of its subscription, and makes up for notices that come in the
/// wrong order or during a factory.</summary>
/// <param name="subscription">The cache's handlers.</param>
/// <param name="keys">The cache's keys.</param>
/// <param name="clock">The clock with which the cache stamps its entries.</param>
internal sealed class SubscribedCache(BackplaneSubscriptionOptions subscription, CacheKeys keys, TimeProvider clock)
    : ILocalCache
{
    /// <summary>The source of messages that the backplane makes. A cache ignores those with its own id.</summary>
    private const string Source = "NodeGroups";

    private readonly StampTable _tags = new();
    private readonly StampTable _writes = new();
    private readonly StampTable _removals = new();

    /// <summary>When this cache has reported that it stored an entry.</summary>
    private readonly StampTable _stores = new();

    private long Now => clock.GetUtcNow().UtcTicks;

    public ValueTask OnConnectedAsync() => ReportConnectionAsync(isReconnection: false);

    public async ValueTask<bool> ApplyAsync(Notice notice)
    {
        if (Read(notice) is not { CacheKey: { } key } message)
        {
            return false;
        }

        bool isOwn = message.SourceId == subscription.CacheInstanceId;
        if (message.Action == BackplaneMessageAction.EntrySet && keys.IsTag(key))
        {
            await ApplyTagAsync(message, key, isOwn).ConfigureAwait(false);
        }
        else if (!isOwn)
        {
            // A removal holds whatever its publisher's clock says, and a stamp in the future would keep a key uncached.
            _ = message.Action == BackplaneMessageAction.EntrySet
                ? _writes.Raise(key, Math.Min(message.Timestamp, Now))
                : _removals.Raise(key, Now);
            await DeliverAsync(message).ConfigureAwait(false);
        }

        return true;
    }

    public async ValueTask ClearAsync()
    {
        await ApplyTagAsync(BackplaneMessage.CreateForEntrySet(Source, keys.Clear, Now), keys.Clear, isOwn: false)
            .ConfigureAwait(false);
        await ReportConnectionAsync(isReconnection: true).ConfigureAwait(false);
    }

    /// <summary>Records a change that the cache publishes, and invalidates an entry that it has just stored if a
    /// change has overtaken it. The entry's stamp is the time at which its factory started.</summary>
    /// <param name="message">The cache's message.</param>
    /// <param name="cache">The cache, if it is known.</param>
    public async ValueTask OnPublishingAsync(BackplaneMessage message, IFusionCache? cache)
    {
        string key = message.CacheKey!;
        if (keys.IsTag(key))
        {
            return;
        }

        if (message.Action != BackplaneMessageAction.EntrySet)
        {
            // The cache reports a removal late, so an older factory may have stored its value since.
            _removals.Raise(key, message.Timestamp);
            if (_stores.Get(key) > message.Timestamp)
            {
                await ExpireAsync(key, before: message.Timestamp).ConfigureAwait(false);
            }

            return;
        }

        _stores.Raise(key, Now);
        long written = _writes.Raise(key, message.Timestamp);
        if (_removals.Get(key) > message.Timestamp)
        {
            await DeliverAsync(BackplaneMessage.CreateForEntryRemove(Source, key, Now)).ConfigureAwait(false);
            if (cache is { HasDistributedCache: true })
            {
                await cache.RemoveAsync(keys.WithoutPrefix(key)).ConfigureAwait(false);
            }
        }
        else if (written > message.Timestamp)
        {
            // The second level stays: the write may be a fill, and instances would keep removing each other's.
            await ExpireAsync(key, before: written).ConfigureAwait(false);
        }
    }

    private static BackplaneMessage? Read(Notice notice)
    {
        try
        {
            return notice.Kind == NoticeKind.Message
                && BackplaneMessage.FromByteArray(notice.Content.ToArray()) is { } message
                && message.IsValid() ? message : null;
        }
        catch (Exception exception) when (exception
            is ArgumentException or FormatException or IndexOutOfRangeException or InvalidOperationException)
        {
            return null;
        }
    }

    private ValueTask ExpireAsync(string key, long before) =>
        DeliverAsync(BackplaneMessage.CreateForEntryExpire(Source, key, before));

    /// <summary>FusionCache keeps the last time that it was given for a tag, so it must always get the highest. Its own
    /// notice is repeated to it if an older one of another instance may have replaced that time.</summary>
    private ValueTask ApplyTagAsync(BackplaneMessage message, string key, bool isOwn)
    {
        long previous = _tags.Raise(key, message.Timestamp);
        return isOwn && previous == 0
            ? ValueTask.CompletedTask
            : DeliverAsync(BackplaneMessage.CreateForEntrySet(
                isOwn ? Source : message.SourceId!, key, Math.Max(previous, message.Timestamp)));
    }

    private ValueTask DeliverAsync(BackplaneMessage message) =>
        CallAsync(subscription.IncomingMessageHandlerAsync, subscription.IncomingMessageHandler, message);

    private ValueTask ReportConnectionAsync(bool isReconnection) => CallAsync(
        subscription.ConnectHandlerAsync, subscription.ConnectHandler, new BackplaneConnectionInfo(isReconnection));

    private static ValueTask CallAsync<T>(Func<T, ValueTask>? preferred, Action<T>? other, T argument)
    {
        if (preferred is not null)
        {
            return preferred(argument);
        }

        other?.Invoke(argument);
        return ValueTask.CompletedTask;
    }
}
