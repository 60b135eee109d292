using Microsoft.Extensions.Hosting;

namespace NodeGroups;

/// <summary>Starts the container's node before all hosted services, and stops it after them.</summary>
internal sealed class HostedNodeService(
    NodeStarter starter, AbandonedStart start, IHostApplicationLifetime? lifetime = null) : IHostedLifecycleService
{
    /// <summary>Starts the node. If the host stops meanwhile, its start ends here.</summary>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        try
        {
            await starter.StartAsync(awaitsPredecessor: true, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (lifetime?.ApplicationStopping.IsCancellationRequested == true)
        {
            await start.AbandonAsync().ConfigureAwait(false);
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Stops the node within the host's time. After that, the disposal of the container waits for
    /// it.</summary>
    public async Task StoppedAsync(CancellationToken cancellationToken) =>
        await starter.StopAsync(hurry: cancellationToken).WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
