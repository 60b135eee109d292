using System.Security.Cryptography;
using System.Text;
using NodeGroups.Delivery;

namespace NodeGroups.Caching;

/// <summary>Subscribes to the invalidations of one HybridCache or FusionCache once the node has started, and clears the
/// cache whenever an invalidation may have been missed.</summary>
internal sealed class InvalidationListener : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly CacheContext _context;
    private readonly InvalidationSender _sender;
    private readonly ILocalCache _cache;
    private readonly InvalidationInbox _inbox;

    /// <summary>Whether the cache was created before its node started. Otherwise it may have missed the
    /// greetings.</summary>
    private readonly bool _hasWaitedForStart;

    public InvalidationListener(CacheContext context, InvalidationSender sender, ILocalCache cache)
    {
        (_context, _sender, _cache) = (context, sender, cache);
        _inbox = new InvalidationInbox(context, cache, _stop.Token);
        _hasWaitedForStart = !context.Started.IsCompleted;
    }

    /// <summary>Opens the sender and starts to listen. If the node is running, it has subscribed on return.</summary>
    /// <param name="framework">The word for the kind of cache in the topic's name.</param>
    /// <param name="channel">The name that all instances of the cache share. It can be any text.</param>
    public void Start(string framework, string channel)
    {
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(channel)), 0, 8);
        Topic<ReadOnlyMemory<byte>> topic = Topic.CreateBytes($"nodegroups.cache.{framework}.{hash}");
        _sender.Open(topic);
        _ = KeepRunningAsync("subscribing to invalidations", () => RunAsync(topic, _stop.Token));
    }

    /// <inheritdoc cref="InvalidationInbox.OnCacheFailed"/>
    public void OnCacheFailed(Exception exception) => _inbox.OnCacheFailed(exception);

    /// <summary>Receives an invalidation from another cache on this node.</summary>
    public void Receive(Invalidation invalidation) => _inbox.Add(invalidation);

    /// <summary>Stops listening. The token source is not disposed: it has no timer, and ending loops still use
    /// it.</summary>
    public void Dispose() => _stop.Cancel();

    private Task KeepRunningAsync(string what, Func<Task> loop) =>
        _context.KeepRunningAsync(what, loop, _inbox.OnLoopFailed, _stop.Token);

    private async Task RunAsync(Topic<ReadOnlyMemory<byte>> topic, CancellationToken stopping)
    {
        await _context.Started.WaitAsync(stopping).ConfigureAwait(false);
        IGroup group = _context.Node.All;
        ISubscription<ReadOnlyMemory<byte>> subscription = group.Subscribe(topic);
        await using (((IAsyncDisposable)subscription).ConfigureAwait(false))
        {
            // In such a group, a cache that blocks the reader would make all publishers wait.
            _inbox.UsesThreadPool = group.Options.SlowReceivers == SlowReceiverPolicy.HoldPublishers;
            MissedInvalidationDetector detector = new(_context, topic.Name, _sender, _inbox);
            await ConnectAsync().ConfigureAwait(false);
            await Task.WhenAll(
                KeepRunningAsync("watching the members", () => detector.RunAsync(stopping)),
                KeepRunningAsync(
                    "watching for lost invalidations", () => WatchLossAsync(subscription, detector, stopping)),
                KeepRunningAsync(
                    "watching for late changes to the distributed cache", () => WatchLateChangesAsync(stopping)),
                KeepRunningAsync("reading invalidations", () => ReadAsync(subscription, detector, stopping)))
                .ConfigureAwait(false);
        }
    }

    private async Task ConnectAsync()
    {
        try
        {
            await _cache.OnConnectedAsync().ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            OnCacheFailed(exception);
        }
    }

    private async Task WatchLossAsync(
        ISubscription<ReadOnlyMemory<byte>> subscription,
        MissedInvalidationDetector detector,
        CancellationToken stopping)
    {
        // MayHaveLostMore does not say who died or returned, so the membership views decide that case.
        await foreach (LossReport report in subscription.WatchLossAsync(stopping).ConfigureAwait(false))
        {
            if (report.Lost > 0 || report.Dropped > 0)
            {
                _inbox.Clear(ClearReasons.Loss);
            }
            else if (report.WasDeclaredDead)
            {
                await detector.OnDeclaredDeadAsync(stopping).ConfigureAwait(false);
            }
        }
    }

    private async Task WatchLateChangesAsync(CancellationToken stopping)
    {
        ISubscription<ReadOnlyMemory<byte>> subscription = _context.Node.Local.Subscribe(StaleReadSignal.Topic);
        await using (((IAsyncDisposable)subscription).ConfigureAwait(false))
        {
            await foreach (Rumor<ReadOnlyMemory<byte>> _ in subscription.WithCancellation(stopping).ConfigureAwait(false))
            {
                _inbox.Clear(ClearReasons.Merge);
            }
        }
    }

    private async Task ReadAsync(
        ISubscription<ReadOnlyMemory<byte>> subscription,
        MissedInvalidationDetector detector,
        CancellationToken stopping)
    {
        NodeId self = _context.Node.Id;
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in
            subscription.WithCancellation(stopping).ConfigureAwait(false))
        {
            detector.OnMessage(rumor.Origin);
            ReadOnlyMemory<byte> rest = rumor.Value;
            do
            {
                if (!Invalidation.TryRead(ref rest, out Invalidation invalidation))
                {
                    _context.Diagnostics.OnDamaged();
                    break;
                }

                Receive(invalidation with { IsFromThisNode = rumor.Origin == self }, rumor.Origin, detector);
            }
            while (!rest.IsEmpty);
        }
    }

    private void Receive(Invalidation invalidation, NodeId origin, MissedInvalidationDetector detector)
    {
        if (invalidation.Kind == InvalidationKind.Greeting)
        {
            if (!detector.OnGreeting(origin, invalidation))
            {
                _context.Diagnostics.OnDamaged();
            }

            return;
        }

        if (_hasWaitedForStart && detector.TrySkip(origin, invalidation))
        {
            return;
        }

        if (invalidation.Kind == InvalidationKind.Clear)
        {
            _inbox.Clear(ClearReasons.Request);
        }
        else
        {
            _inbox.Add(invalidation);
        }
    }
}
