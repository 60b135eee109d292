using Microsoft.Extensions.Hosting;
using NodeGroups;

namespace JobWorkers;

/// <summary>Divides the jobs again whenever the view changes. Only the condition differs from
/// <see cref="BuggyWorker"/>.</summary>
internal sealed class MendedWorker(INode node, JobList jobs, TimeProvider time) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using IGroup workers = await node.JoinAsync("workers", cancellationToken: stoppingToken);
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1), time);
        GroupView? divided = null;
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            GroupView view = workers.View;
            if (view.Version != divided?.Version)
            {
                jobs.TakeShare(view);
                divided = view;
            }
        }
    }
}
