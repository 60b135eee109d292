using Microsoft.Extensions.Hosting;
using NodeGroups;

namespace JobWorkers;

/// <summary>Divides the jobs again when the number of workers changes. That is the bug: a worker that restarts quickly
/// replaces its old process, so the number stays the same although the order of the members may not.</summary>
internal sealed class BuggyWorker(INode node, JobList jobs, TimeProvider time) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using IGroup workers = await node.JoinAsync("workers", cancellationToken: stoppingToken);
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1), time);
        GroupView? divided = null;
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            GroupView view = workers.View;
            if (view.Members.Count != divided?.Members.Count)
            {
                jobs.TakeShare(view);
                divided = view;
            }
        }
    }
}
