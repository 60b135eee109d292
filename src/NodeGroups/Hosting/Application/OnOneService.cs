using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Owners;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>
/// Implements <c>AddHostedServiceOnOne</c>: creates and runs the application's hosted service while this node is the
/// one instance chosen to run it (its owner), and stops the service when ownership ends.
/// </summary>
internal sealed class OnOneService(
    IServiceProvider services, GroupName name, OwnerOptions? options, Func<IServiceProvider, IHostedService> create)
    : BackgroundService
{
    private readonly INode _node = services.GetService<INode>() ?? throw new InvalidOperationException(
        $"The hosted service '{name}' needs a node, but none is registered. Call AddNodeGroups.");

    /// <summary>
    /// Completes when this service's <c>StopAsync</c> has stopped waiting, as at the host's shutdown timeout.
    /// </summary>
    private readonly TaskCompletionSource _hostDeadline = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets whether all dependencies of the service seem to be registered.</summary>
    public required bool SeemsCreatable { get; init; }

    /// <summary>Gets the service's type if it is also registered for dependency injection; otherwise null.</summary>
    public required Type? AlsoRegisteredType { get; init; }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (AlsoRegisteredType is { } type && services.GetService<ILoggerFactory>() is { } loggers)
        {
            OwnerLog.AlsoInContainer(loggers.CreateLogger(LogCategories.Groups), ExceptionText.NameOf(type), name);
        }

        if (!SeemsCreatable)
        {
            // The check can be wrong, so try to create the service. The exception names what is missing.
            await UseInScopeAsync(static (_, _) => Task.CompletedTask).ConfigureAwait(false);
        }

        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        _hostDeadline.TrySetResult();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        _node.RunOnOneAsync(
            name,
            stop => UseInScopeAsync((service, steps) => RunAsync(service, steps, stop)),
            options,
            stoppingToken);

    private async Task UseInScopeAsync(Func<IHostedService, StepFailures, Task> use)
    {
        StepFailures steps = new();
        AsyncServiceScope scope = services.CreateAsyncScope();
        IHostedService? service = null;
        await steps.RunAsync(() =>
        {
            service = create(scope.ServiceProvider);
            return use(service, steps);
        }).ConfigureAwait(false);
        await steps.RunAsync(() => DisposeServiceAsync(service)).ConfigureAwait(false);
        await steps.RunAsync(() => scope.DisposeAsync().AsTask()).ConfigureAwait(false);
        steps.ThrowIfAny();
    }

    private static async Task DisposeServiceAsync(IHostedService? service)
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

    private async Task RunAsync(IHostedService service, StepFailures steps, CancellationToken stop)
    {
        IHostedLifecycleService? lifecycle = service as IHostedLifecycleService;
        await (lifecycle?.StartingAsync(stop) ?? Task.CompletedTask).ConfigureAwait(false);
        await service.StartAsync(stop).ConfigureAwait(false);
        Task executing = (service as BackgroundService)?.ExecuteTask ?? Task.CompletedTask;
        await steps.RunAsync(() => KeepStartedAsync(lifecycle, executing, stop)).ConfigureAwait(false);
        await steps.RunAsync(() => StopInTimeAsync(service, steps)).ConfigureAwait(false);

        // StopAsync can return earlier, but the next owner must wait for the work itself.
        await executing.ConfigureAwait(false);
    }

    private static async Task KeepStartedAsync(
        IHostedLifecycleService? lifecycle, Task executing, CancellationToken stop)
    {
        try
        {
            await (lifecycle?.StartedAsync(stop) ?? Task.CompletedTask).ConfigureAwait(false);
            await executing.WaitAsync(stop).ConfigureAwait(false);

            // As in a host, a service stays started after its ExecuteAsync has returned.
            await new TaskCompletionSource().Task.WaitAsync(stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The service is moving to another node, or the application is shutting down.
        }
    }

    /// <summary>Stops a service with a token that is cancelled when neither the next owner nor the host waits any
    /// longer.</summary>
    private async Task StopInTimeAsync(IHostedService service, StepFailures steps)
    {
        TimeProvider time = (_node as INodeInternals)?.Context.Options.TimeProvider ?? ProcessPlatform.Instance.Clock;
        using CancellationTokenSource limit = new((options ?? new OwnerOptions()).HandOverTimeout, time);
        Task stopping = StopStepsAsync(service, limit.Token);
        if (await Task.WhenAny(stopping, _hostDeadline.Task).ConfigureAwait(false) != stopping)
        {
            // An exception from a cancellation callback counts as a failure to stop.
            await steps.RunAsync(limit.CancelAsync).ConfigureAwait(false);
        }

        await stopping.ConfigureAwait(false);
    }

    private static async Task StopStepsAsync(IHostedService service, CancellationToken limit)
    {
        IHostedLifecycleService? lifecycle = service as IHostedLifecycleService;
        StepFailures steps = new();
        await steps.RunAsync(() => lifecycle?.StoppingAsync(limit) ?? Task.CompletedTask).ConfigureAwait(false);
        await steps.RunAsync(() => service.StopAsync(limit)).ConfigureAwait(false);
        steps.ThrowIfAny();
        await (lifecycle?.StoppedAsync(limit) ?? Task.CompletedTask).ConfigureAwait(false);
    }
}
