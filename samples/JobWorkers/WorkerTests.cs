using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Testing;
using NUnit.Framework;

namespace JobWorkers;

/// <summary>One scenario with the same seeds, for the worker with the bug and for the mended one.</summary>
[Category("Slow")]
public sealed class WorkerTests
{
    private static readonly IEnumerable<int> s_seeds = Enumerable.Range(1, 60);

    [Test]
    public void Buggy_worker_should_fail_with_some_seed()
    {
        TestClusterException failure = Assert.ThrowsAsync<TestClusterException>(
            () => TestCluster.RunManyAsync(s_seeds, argument: false, CutAndCrashAsync))!;

        TestContext.Out.WriteLine(failure.Message);
        Assert.That(failure.Cause, Does.Contain("Each job must run once after the restart."));
    }

    [Test]
    public async Task Mended_worker_should_pass_with_all_seeds() =>
        await TestCluster.RunManyAsync(s_seeds, argument: true, CutAndCrashAsync);

    private static async Task CutAndCrashAsync(TestCluster cluster, bool isMended)
    {
        Action<IHostApplicationBuilder> application = isMended ? AddWorker<MendedWorker> : AddWorker<BuggyWorker>;
        TestHost one = await cluster.StartAsync("w1", application);
        TestHost two = await cluster.StartAsync("w2", application);
        TestHost three = await cluster.StartAsync("w3", application);
        int[] all = [.. Enumerable.Range(0, JobList.Total)];
        await cluster.UntilAsync(() => RunningJobs(cluster).SequenceEqual(all));

        // Each side of a cut runs all jobs, until the cut heals.
        cluster.CutsEndConnections = true;
        cluster.Cut([one], [two, three]);
        await cluster.UntilAsync(() => RunningJobs(cluster).Length == 2 * JobList.Total);
        cluster.Heal();
        await cluster.UntilAsync(() => RunningJobs(cluster).SequenceEqual(all));

        // The seed decides how long the machine is down, and which id its new node gets.
        cluster.Crash(two);
        await cluster.DelayAsync(TimeSpan.FromSeconds(cluster.Random.Next(20)));
        await cluster.RestartAsync(two);
        await cluster.DelayAsync(TimeSpan.FromSeconds(30));

        Assert.That(RunningJobs(cluster), Is.EqualTo(all), "Each job must run once after the restart.");
    }

    // The cluster adds the node and the TimeProvider. In production, the application registers both.
    private static void AddWorker<TWorker>(IHostApplicationBuilder host)
        where TWorker : BackgroundService =>
        host.Services.AddSingleton<JobList>().AddHostedService<TWorker>();

    private static int[] RunningJobs(TestCluster cluster) =>
        [.. cluster.Hosts.SelectMany(host => host.Get<JobList>().Running).Order()];
}
