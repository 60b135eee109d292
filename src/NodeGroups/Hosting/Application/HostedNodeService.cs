namespace NodeGroups;

/// <summary>Starts the container's node before all hosted services, and stops it after them.</summary>
internal sealed class HostedNodeService(IServiceProvider services) : NodeLifecycleService(services, "A handler or subscriber")
{
    /// <summary>Stops the node within the host's time. After that, the disposal of the container waits for
    /// it.</summary>
    public override async Task StoppedAsync(CancellationToken cancellationToken) =>
        await Starter.Shared.StopAsync(hostTimeout: cancellationToken).WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
