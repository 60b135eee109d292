using NodeGroups.DeployedApp;

namespace NodeGroups.JobApp;

/// <summary>The job on one instance, which prints when it starts and ends.</summary>
internal sealed class Job : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Journal.Write("working");
        await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Journal.Write("resting");
    }
}
