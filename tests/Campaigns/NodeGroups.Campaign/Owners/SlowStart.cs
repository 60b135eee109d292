using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>May join the workers' group before the jobs run, and delays the end of the host's startup.</summary>
internal sealed class SlowStart(INode node, TimeProvider clock, OwnerScenario scenario) : IHostedLifecycleService
{
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (scenario.DrawJoinsEarly(node.Name))
        {
            await node.JoinAsync(OwnerScenario.Group, cancellationToken: cancellationToken);
        }
    }

    public Task StartedAsync(CancellationToken cancellationToken) =>
        Task.Delay(scenario.DrawStartTime(), clock, cancellationToken);

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
