using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Caching;

/// <summary>Starts the node and copies the cache, before the host's other services or at the first use. Thread-safe.</summary>
internal sealed class CacheStarter : NodeLifecycleService
{
    private readonly NodeGroupsCacheOptions _options;
    private readonly IMeterFactory _meters;
    private readonly HandOverTime _handOverTime;
    private readonly CacheDiagnostics _ownDiagnostics;
    private readonly SharedStart _shared;

    /// <exception cref="InvalidOperationException">The container has no node.</exception>
    public CacheStarter(IServiceProvider services, NodeGroupsCacheOptions options)
        : base(services, "AddNodeGroupsDistributedCache()")
    {
        options.Validate();
        _options = options;
        _shared = Starter.Shared.GetOrAdd(typeof(CacheStarter), static () => new SharedStart());
        _meters = services.GetRequiredService<IMeterFactory>();
        _handOverTime = new HandOverTime(services);
        ILoggerFactory loggers = Starter.Shared.FollowHost(services.GetRequiredService<ILoggerFactory>());
        _ownDiagnostics = new CacheDiagnostics(loggers.CreateLogger("NodeGroups.Caching"));
    }

    public string Name => First._options.Name;

    public CacheDiagnostics Diagnostics => First._ownDiagnostics;

    /// <summary>Gets the cache once it has its first copy. After a start that has failed, this starts it again.</summary>
    public Task<CacheReplica> Replica => _shared.Replica is { IsCompletedSuccessfully: true } started ? started : StartReplica();

    /// <summary>Gets the cache's state, without starting it.</summary>
    public CacheFigures Figures => _shared.Replica is { IsCompletedSuccessfully: true } started ? started.Result.Figures : default;

    /// <summary>Gets the starter of the container that has started the cache.</summary>
    private CacheStarter First => _shared.Starter ?? this;

    public override Task StoppingAsync(CancellationToken cancellationToken)
    {
        _handOverTime.OnStopping();
        return Task.CompletedTask;
    }

    protected override Task OnNodeStartedAsync(CancellationToken cancellationToken)
    {
        _shared.HostTime = _handOverTime;
        return Replica.WaitAsync(cancellationToken);
    }

    private Task<CacheReplica> StartReplica()
    {
        lock (_shared)
        {
            if (_shared.Replica is null or { IsFaulted: true } or { IsCanceled: true })
            {
                _shared.Starter = this;
                _shared.Replica = Background.Run(StartReplicaAsync);
            }

            return _shared.Replica;
        }
    }

    private async Task<CacheReplica> StartReplicaAsync()
    {
        await Starter.StartAsync(StartCause.Cache, CancellationToken.None).ConfigureAwait(false);
        NodeContext node = Starter.Shared.Running.Context;
        if (node.Options.Transport.FrameBytes < CacheLimits.FrameBytes)
        {
            throw new NodeOptionsException($"The distributed cache needs a Transport.FrameBytes of at least {CacheLimits.FrameBytes}.");
        }

        if (node.Transport is IInspectableTransport transport && transport.AcceptedKeys.Contains(PeerProof.Plain)
            && !TcpTransportFactory.IsLoopback(node.Options.Listen.Host))
        {
            Diagnostics.OnPlainText();
        }

        if (_options.BytesLimit > node.Runtime.Platform.HeapLimit / 2)
        {
            Diagnostics.OnLimitTooHigh(_options.BytesLimit, node.Runtime.Platform.HeapLimit);
        }

        CacheReplica replica = new(node, _options, Diagnostics);
        node.BeforeLeaving = limit => replica.HandOverAsync(limit ?? (_shared.HostTime ?? _handOverTime).Left);
        node.CloseCache = replica.CloseAsync;
        CacheToolHandlers.Register(node, _options, replica, Diagnostics);
        Diagnostics.Publish(_meters.Create(NodeGroupsTelemetry.SourceName), node.Name, () => replica.Figures);
        await replica.CatchUpAsync(TimeSpan.MaxValue, CancellationToken.None).ConfigureAwait(false);
        return replica;
    }

    /// <summary>A node has one cache, for all containers that share it.</summary>
    private sealed class SharedStart
    {
        public volatile Task<CacheReplica>? Replica;
        public volatile CacheStarter? Starter;
        public volatile HandOverTime? HostTime;
    }
}
