using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;

namespace NodeGroups.RateLimiting;

/// <summary>Starts the node's rate limit counter (<see cref="PermitCounter"/>), with the host or at first use.
/// Thread-safe.</summary>
internal sealed class RateLimitStarter : NodeLifecycleService
{
    private readonly IServiceProvider _services;

    /// <summary>Shared by all service providers that use the node.</summary>
    private readonly StrongBox<Task<PermitCounter>?> _shared;

    public RateLimitStarter(IServiceProvider services)
        : base(services, "AddNodeGroupsRateLimiting()")
    {
        _services = services;
        ApplicationName = services.GetService<IWebHostEnvironment>()?.ApplicationName;
        _shared = Starter.Shared.GetOrAdd(typeof(RateLimitStarter), static () => new StrongBox<Task<PermitCounter>?>());
    }

    /// <summary>Gets the counter. A failed startup is retried.</summary>
    public Task<PermitCounter> Counter => Volatile.Read(ref _shared.Value) is { IsCompletedSuccessfully: true } started ? started : StartCounter();

    /// <summary>Gets the name that keeps this application's policies apart from those of others in the cluster.</summary>
    public string? ApplicationName { get; }

    public static RateLimitStarter Of(IServiceProvider services) => services.GetService<RateLimitStarter>()
        ?? throw new InvalidOperationException(
            "NodeGroups rate limiting is not registered. Add the line builder.Services.AddNodeGroupsRateLimiting();");

    protected override Task OnNodeStartedAsync(CancellationToken cancellationToken) => Counter.WaitAsync(cancellationToken);

    private Task<PermitCounter> StartCounter()
    {
        lock (_shared)
        {
            if (_shared.Value is null or { IsFaulted: true } or { IsCanceled: true })
            {
                _shared.Value = Background.Run(StartCounterAsync);
            }

            return _shared.Value;
        }
    }

    private async Task<PermitCounter> StartCounterAsync()
    {
        await Starter.StartAsync(StartCause.Send, CancellationToken.None).ConfigureAwait(false);
        Meter meter = _services.GetRequiredService<IMeterFactory>().Create(NodeGroupsTelemetry.SourceName);
        ILogger logger = Starter.Shared.FollowHost(_services.GetRequiredService<ILoggerFactory>()).CreateLogger("NodeGroups.RateLimiting");
        return await PermitCounter.StartAsync(Starter.Node, meter, logger).ConfigureAwait(false);
    }
}
