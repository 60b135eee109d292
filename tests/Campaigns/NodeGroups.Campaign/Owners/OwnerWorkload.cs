using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups.Campaign;

/// <summary>Works on the keys that one process owns.</summary>
internal sealed class OwnerWorkload(INode node, TimeProvider clock, OwnerScenario scenario) : BackgroundService
{
    /// <summary>Gets the keys on which work runs here.</summary>
    public List<string> Working { get; } = [];

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        scenario.OnStarted(node.Name, this);
        return base.StartAsync(cancellationToken);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => node.RunOwnedAsync(
        OwnerScenario.Group,
        OwnerScenario.Keys,
        WorkAsync,
        new OwnerOptions { MinimumMembers = OwnerScenario.Majority },
        stoppingToken);

    private async Task WorkAsync(string key, CancellationToken stop)
    {
        Working.Add(key);
        await Task.Delay(Timeout.InfiniteTimeSpan, clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(scenario.DrawStopTime(), clock, CancellationToken.None);
        Working.Remove(key);
    }
}
