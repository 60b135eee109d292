using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups;

/// <summary>
/// The base class of hosted services that need the node before other services start. The first such service starts the
/// node, unless it is already running.
/// </summary>
/// <param name="services">The service provider.</param>
/// <param name="user">The name of the method that registered the service. The error for a missing node quotes
/// it.</param>
internal abstract class NodeLifecycleService(IServiceProvider services, string user) : IHostedLifecycleService
{
    private bool _hasStarted;

    protected NodeStarter Starter { get; } = FindStarter(services, user);

    /// <exception cref="InvalidOperationException">No node is registered.</exception>
    public static NodeStarter FindStarter(IServiceProvider services, string user) =>
        services.GetService<NodeStarter>() ?? throw new InvalidOperationException(
            $"{user} needs a node, but none is registered. Add the line "
            + "builder.Services.AddNodeGroups(builder.Configuration.GetSection(\"NodeGroups\"));");

    /// <summary>Starts the node and this service. If the host is stopped meanwhile, its startup is abandoned.</summary>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Starter.StartAsync(StartCause.Host, cancellationToken).ConfigureAwait(false);
            await OnNodeStartedAsync(cancellationToken).ConfigureAwait(false);
            _hasStarted = true;
        }
        catch (OperationCanceledException)
            when (services.GetService<IHostApplicationLifetime>()?.ApplicationStopping.IsCancellationRequested == true)
        {
            _hasStarted = true;
            await services.GetRequiredService<AbandonedStart>().AbandonAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// A fallback: <c>WebHost</c> and decorators of <see cref="IHostedService"/> never call
    /// <see cref="StartingAsync"/>.
    /// </summary>
    public Task StartAsync(CancellationToken cancellationToken) => _hasStarted ? Task.CompletedTask : StartingAsync(cancellationToken);

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public virtual Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public virtual Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected virtual Task OnNodeStartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
