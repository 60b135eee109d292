using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Owners;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Acts as the host of an application's service, for as long as this node owns its name.</summary>
internal sealed class OnOneService(
    IServiceProvider services, GroupName name, OwnerOptions? options, Func<IServiceProvider, IHostedService> create)
    : BackgroundService
{
    private readonly INode _node = services.GetService<INode>() ?? throw new InvalidOperationException(
        $"The hosted service '{name}' needs a node: call AddNodeGroups, too.");

    /// <summary>Completes when the host's time to stop is over.</summary>
    private readonly TaskCompletionSource _hostHurries = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets whether the container seems to have all that the service needs.</summary>
    public required bool SeemsCreatable { get; init; }

    /// <summary>Gets the service's type if the container has another object of it; otherwise null.</summary>
    public required Type? AlsoInContainer { get; init; }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (AlsoInContainer is { } type && services.GetService<ILoggerFactory>() is { } loggers)
        {
            OwnerLog.AlsoInContainer(loggers.CreateLogger(LogCategories.Groups), ExceptionText.NameOf(type), name);
        }

        if (!SeemsCreatable)
        {
            // The container has the last word, and its exception names what is missing.
            await UseInScopeAsync(static _ => Task.CompletedTask).ConfigureAwait(false);
        }

        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        _hostHurries.TrySetResult();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        _node.RunOnOneAsync(name, stop => UseInScopeAsync(service => RunAsync(service, stop)), options, stoppingToken);

    private async Task UseInScopeAsync(Func<IHostedService, Task> use)
    {
        AsyncServiceScope scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            IHostedService service = create(scope.ServiceProvider);
            try
            {
                await use(service).ConfigureAwait(false);
            }
            finally
            {
                if (service is IAsyncDisposable disposable)
                {
                    await disposable.DisposeAsync().ConfigureAwait(false);
                }
                else
                {
                    (service as IDisposable)?.Dispose();
                }
            }
        }
    }

    private async Task RunAsync(IHostedService service, CancellationToken stop)
    {
        IHostedLifecycleService? lifecycle = service as IHostedLifecycleService;
        await (lifecycle?.StartingAsync(stop) ?? Task.CompletedTask).ConfigureAwait(false);
        await service.StartAsync(stop).ConfigureAwait(false);
        Task executing = (service as BackgroundService)?.ExecuteTask ?? Task.CompletedTask;
        try
        {
            await (lifecycle?.StartedAsync(stop) ?? Task.CompletedTask).ConfigureAwait(false);
            await executing.WaitAsync(stop).ConfigureAwait(false);

            // As in a host, a service stays started after its ExecuteAsync has returned.
            await new TaskCompletionSource().Task.WaitAsync(stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The service has to move or end.
        }
        finally
        {
            try
            {
                await StopInTimeAsync(service).ConfigureAwait(false);
            }
            finally
            {
                // StopAsync can return earlier, but the next owner must wait for the work itself.
                await executing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        await executing.ConfigureAwait(false);
    }

    /// <summary>Stops a service with a token that is cancelled when neither the next owner nor the host waits any
    /// longer.</summary>
    private async Task StopInTimeAsync(IHostedService service)
    {
        TimeProvider time = (_node as INodeParts)?.Context.Options.TimeProvider ?? ProcessPlatform.Instance.Clock;
        using CancellationTokenSource limit = new((options ?? new OwnerOptions()).HandOverTimeout, time);
        Task stopping = StopStepsAsync(service, limit.Token);
        if (await Task.WhenAny(stopping, _hostHurries.Task).ConfigureAwait(false) != stopping)
        {
            // The exception of a callback counts as one of the stop.
            stopping = Task.WhenAll(stopping, limit.CancelAsync());
        }

        await stopping.ConfigureAwait(false);
    }

    private static async Task StopStepsAsync(IHostedService service, CancellationToken limit)
    {
        IHostedLifecycleService? lifecycle = service as IHostedLifecycleService;
        try
        {
            await (lifecycle?.StoppingAsync(limit) ?? Task.CompletedTask).ConfigureAwait(false);
        }
        finally
        {
            await service.StopAsync(limit).ConfigureAwait(false);
        }

        await (lifecycle?.StoppedAsync(limit) ?? Task.CompletedTask).ConfigureAwait(false);
    }
}
