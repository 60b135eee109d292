using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Caching;

/// <summary>Starts the node and copies the cache, before the host's other services or at the first use. Thread-safe.</summary>
internal sealed class CacheStarter : IHostedLifecycleService
{
    private readonly IServiceProvider _services;
    private readonly HandOverTime _handOverTime;
    private readonly Lazy<Task<CacheReplica>> _start;

    /// <exception cref="InvalidOperationException">The container has no node.</exception>
    public CacheStarter(IServiceProvider services, NodeGroupsCacheOptions options)
    {
        options.Validate();
        NodeStarter node = services.GetService<NodeStarter>() ?? throw new InvalidOperationException(
            "AddNodeGroupsDistributedCache() needs a node, but none is registered. Add the line "
            + "builder.Services.AddNodeGroups(builder.Configuration.GetSection(\"NodeGroups\"));");
        _services = services;
        _handOverTime = new HandOverTime(services);
        Name = options.Name;
        _start = new(() => Background.Run(() => StartReplicaAsync(node, options)));
        Diagnostics = new CacheDiagnostics(services.GetRequiredService<ILoggerFactory>().CreateLogger("NodeGroups.Caching"));
    }

    public string Name { get; }

    public CacheDiagnostics Diagnostics { get; }

    /// <summary>Gets the cache once it has its first copy.</summary>
    public Task<CacheReplica> Replica => _start.Value;

    /// <summary>Gets the cache's state, without starting it.</summary>
    public CacheFigures Figures => _start is { IsValueCreated: true, Value.IsCompletedSuccessfully: true }
        ? Replica.Result.Figures
        : default;

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Replica.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
            when (_services.GetService<IHostApplicationLifetime>()?.ApplicationStopping.IsCancellationRequested == true)
        {
            await _services.GetRequiredService<AbandonedStart>().AbandonAsync().ConfigureAwait(false);
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _handOverTime.OnStopping();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task<CacheReplica> StartReplicaAsync(NodeStarter starter, NodeGroupsCacheOptions options)
    {
        INode started = await starter.StartAsync(awaitsPredecessor: true, CancellationToken.None).ConfigureAwait(false);
        NodeContext node = ((INodeParts)started).Context;
        if (node.Options.Transport.FrameBytes < CacheLimits.FrameBytes)
        {
            throw new NodeOptionsException($"The distributed cache needs a Transport.FrameBytes of at least {CacheLimits.FrameBytes}.");
        }

        if (node.Transport is IInspectableTransport transport && transport.AcceptedKeys.Contains(PeerProof.Plain)
            && !TcpTransportFactory.IsLoopback(node.Options.Listen.Host))
        {
            Diagnostics.OnPlainText();
        }

        if (options.BytesLimit > node.Runtime.Platform.HeapLimit / 2)
        {
            Diagnostics.OnLimitTooHigh(options.BytesLimit, node.Runtime.Platform.HeapLimit);
        }

        CacheReplica replica = new(node, options, Diagnostics);
        node.BeforeLeaving = limit => replica.HandOverAsync(limit ?? _handOverTime.Left);
        CacheToolHandlers.Register(node, options, replica);
        Meter meter = _services.GetRequiredService<IMeterFactory>().Create(NodeGroupsTelemetry.SourceName);
        Diagnostics.Publish(meter, node.Name, () => replica.Figures);
        await replica.CatchUpAsync(TimeSpan.MaxValue, CancellationToken.None).ConfigureAwait(false);
        return replica;
    }
}
