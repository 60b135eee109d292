using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace NodeGroups.Caching;

/// <summary>A thread-safe backplane that publishes the invalidations of one FusionCache by gossip. If the backplane may
/// have missed an invalidation, it clears the cache's memory.</summary>
/// <remarks>With dependency injection, call <c>WithNodeGroupsBackplane</c> instead of creating this class.</remarks>
public sealed partial class NodeGroupsBackplane : IFusionCacheBackplane
{
    private readonly CacheContext _context;
    private readonly TimeProvider _cacheClock;
    private readonly bool _invalidatesOnSet;
    private volatile CacheKeys _keys;
    private Subscription? _subscription;

    /// <summary>Initializes a new instance of the <see cref="NodeGroupsBackplane"/> class.</summary>
    /// <param name="node">The node. It need not have started yet, and several backplanes can share it.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cacheOptions">The options of the cache, which determine its name in logs and metrics, and the keys
    /// of its tags.</param>
    /// <param name="loggerFactory">The logger factory, or null for no logging.</param>
    public NodeGroupsBackplane(
        INode node,
        NodeGroupsBackplaneOptions? options = null,
        FusionCacheOptions? cacheOptions = null,
        ILoggerFactory? loggerFactory = null)
        : this(
            new CacheContext(
                node ?? throw new ArgumentNullException(nameof(node)),
                cacheOptions?.CacheName ?? FusionCacheOptions.DefaultCacheName,
                clock: null,
                loggerFactory,
                meters: null),
            options,
            cacheOptions,
            TimeProvider.System)
    {
    }

    /// <summary>Takes a clock for test doubles. FusionCache itself always uses the system clock.</summary>
    internal NodeGroupsBackplane(
        CacheContext context,
        NodeGroupsBackplaneOptions? options,
        FusionCacheOptions? cacheOptions,
        TimeProvider cacheClock)
    {
        (_context, _cacheClock) = (context, cacheClock);
        _keys = new CacheKeys(cacheOptions ?? new FusionCacheOptions());
        _invalidatesOnSet = options?.InvalidateOnSet ?? true;
        Sender = new InvalidationSender(context);
    }

    internal InvalidationSender Sender { get; }

    /// <summary>Subscribes to invalidations as soon as the node has started. This method never blocks.</summary>
    /// <param name="options">The cache's channel and handlers.</param>
    /// <exception cref="ArgumentException">The options have no channel or no handler for messages.</exception>
    /// <exception cref="InvalidOperationException">A cache has already subscribed to this backplane.</exception>
    public void Subscribe(BackplaneSubscriptionOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.ChannelName is null
            || options is { IncomingMessageHandler: null, IncomingMessageHandlerAsync: null })
        {
            throw new ArgumentException(
                "The subscription options must have a channel name and a handler for incoming messages.",
                nameof(options));
        }

        CacheMemory? memory = CacheMemory.Find(options);
        CacheKeys keys = memory is null ? _keys : new CacheKeys(memory.Options);
        SubscribedCache cache = new(options, memory, keys, _cacheClock, _context.Diagnostics);
        Subscription subscription = new(cache, new InvalidationListener(_context, Sender, cache));
        if (Interlocked.CompareExchange(ref _subscription, subscription, null) is not null)
        {
            throw new InvalidOperationException(
                "This backplane is already used by a cache. Create a separate backplane for each cache.");
        }

        _keys = keys;
        memory?.Fills.Stored = cache.OnStored;
        if (!cache.CanClear)
        {
            LogCannotClear(_context.Diagnostics.Logger, _context.Diagnostics.Name);
        }

        subscription.Listener.Start("fusion", options.ChannelName);
    }

    /// <inheritdoc cref="Subscribe"/>
    /// <returns>A completed task.</returns>
    public ValueTask SubscribeAsync(BackplaneSubscriptionOptions options)
    {
        Subscribe(options);
        return ValueTask.CompletedTask;
    }

    /// <summary>Stops receiving invalidations. Outgoing invalidations that are already queued are still
    /// published.</summary>
    public void Unsubscribe() => Interlocked.Exchange(ref _subscription, null)?.Listener.Dispose();

    /// <inheritdoc cref="Unsubscribe"/>
    /// <returns>A completed task.</returns>
    public ValueTask UnsubscribeAsync()
    {
        Unsubscribe();
        return ValueTask.CompletedTask;
    }

    /// <summary>Queues a message without blocking. If the queue is full, the cache is cleared on all instances
    /// instead.</summary>
    /// <param name="message">The message.</param>
    /// <param name="options">The options of the change.</param>
    /// <param name="token">Not used.</param>
    /// <exception cref="ArgumentException">The message is not valid.</exception>
    public void Publish(BackplaneMessage message, FusionCacheEntryOptions options, CancellationToken token = default)
    {
        if (CreateInvalidation(message) is { } invalidation)
        {
            Sender.Send(invalidation);
        }

        _ = OnPublishingAsync(message, options);
    }

    /// <summary>Queues a message. If the queue is full and the node is running, this method waits for space.</summary>
    /// <param name="message">The message.</param>
    /// <param name="options">The options of the change.</param>
    /// <param name="token">A token that cancels the wait for space. The cache is then cleared on all instances
    /// instead.</param>
    /// <returns>A task that completes when the message is queued.</returns>
    /// <exception cref="ArgumentException">The message is not valid.</exception>
    public async ValueTask PublishAsync(
        BackplaneMessage message, FusionCacheEntryOptions options, CancellationToken token = default)
    {
        Invalidation? invalidation = CreateInvalidation(message);
        Task checking = OnPublishingAsync(message, options);
        if (invalidation is not null)
        {
            await Sender.SendAsync(invalidation.Value, token).ConfigureAwait(false);
        }

        await checking.ConfigureAwait(false);
    }

    internal void WarnIfFillsEvict(IFusionCache cache)
    {
        if (_invalidatesOnSet && !cache.HasDistributedCache && !cache.DefaultEntryOptions.SkipBackplaneNotifications)
        {
            LogFillsEvict(_context.Diagnostics.Logger, _context.Diagnostics.Name);
        }
    }

    [LoggerMessage(1950, LogLevel.Warning,
        "The cache {Cache} has no L2 cache, so whenever an instance stores an entry, the other instances will "
        + "evict their copies. To prevent that, use WithNodeGroupsBackplane(options => options.InvalidateOnSet = "
        + "false), and call Remove instead of Set after a change.")]
    private static partial void LogFillsEvict(ILogger logger, string cache);

    /// <remarks>Until you have updated the package, use short expiration times.</remarks>
    [LoggerMessage(1951, LogLevel.Warning,
        "The cache {Cache} may keep stale entries after a missed invalidation, because NodeGroups cannot clear it "
        + "with this version of FusionCache. Update NodeGroups.FusionCache.")]
    private static partial void LogCannotClear(ILogger logger, string cache);

    /// <returns>The invalidation; null if the message is not to be published.</returns>
    private Invalidation? CreateInvalidation(BackplaneMessage message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (!message.IsValid())
        {
            throw new ArgumentException(
                "The message must have a source ID, a timestamp, an action and a cache key.", nameof(message));
        }

        if (!_invalidatesOnSet && message.Action == BackplaneMessageAction.EntrySet && !_keys.IsTag(message.CacheKey!))
        {
            return null;
        }

        bool isChange = Volatile.Read(ref _subscription)?.Cache.IsKnownChange(message) == true;
        return new Invalidation(InvalidationKind.Message, BackplaneMessage.ToByteArray(message))
        {
            Times = (isChange ? message.Timestamp : 0, _context.Now),
        };
    }

    private async Task OnPublishingAsync(BackplaneMessage message, FusionCacheEntryOptions options)
    {
        if (Volatile.Read(ref _subscription) is not { } subscription)
        {
            return;
        }

        try
        {
            await subscription.Cache.OnPublishingAsync(message, options).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            subscription.Listener.OnCacheFailed(exception);
        }
    }

    /// <summary>The FusionCache that has subscribed to this backplane, and its listener.</summary>
    private sealed record Subscription(SubscribedCache Cache, InvalidationListener Listener);
}
