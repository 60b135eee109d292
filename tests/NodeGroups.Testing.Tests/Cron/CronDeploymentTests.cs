namespace NodeGroups.Testing.Tests;

/// <summary>A job of ten seconds runs every minute, through deployments, scaling and restarts of all instances, which
/// have only a seeds folder.</summary>
internal sealed class CronDeploymentTests
{
    [Test]
    [Seeds]
    public Task Each_occurrence_should_complete_exactly_once() =>
        TestCluster.RunManyAsync(SeedsAttribute.Of(Enumerable.Range(1, 20)), OperateAsync);

    [Test]
    [Category("Soak")]
    public Task Each_occurrence_should_complete_exactly_once_for_further_seeds() =>
        TestCluster.RunManyAsync(Enumerable.Range(1001, 1000), OperateAsync);

    [Test]
    public Task Occurrences_during_a_downtime_should_become_one_run() => TestCluster.RunAsync(1, static async cluster =>
    {
        CronApplication app = new(cluster) { HasSeedsFolder = true };
        await app.AddAsync(2);
        await app.UntilSecondAsync(90);
        await Task.WhenAll(app.Running.Select(cluster.StopAsync));
        await app.UntilSecondAsync(245);

        await app.AddAsync();

        await app.UntilSecondAsync(330);
        Assert.That(app.Completed, Is.EqualTo([1, 4, 5]));
    });

    private static async Task OperateAsync(TestCluster cluster)
    {
        const int Minutes = 8;
        Random random = cluster.Random;
        CronApplication app = new(cluster) { HasSeedsFolder = true };
        app.Work = static (clock, _, stop) => Task.Delay(Seconds(10), clock, stop);
        await app.AddAsync(random.Next(1, 4));
        for (int minute = 1; minute <= Minutes; minute++)
        {
            TimeSpan start = Seconds((60 * minute) - 4 + (16 * random.NextDouble()));
            await cluster.DelayAsync(start > cluster.Elapsed ? start - cluster.Elapsed : TimeSpan.Zero);
            await (random.Next(4) switch
            {
                0 => app.DeployAsync(pauseSeconds: random.Next(4)),
                1 => StartAsync(Math.Min(random.Next(1, 3), 5 - app.Running.Length)),
                2 => StopAsync(app.Running.OrderBy(_ => random.Next()).Skip(1)),
                _ => RestartAllAsync(),
            });
        }

        await app.UntilSecondAsync((60 * Minutes) + 59);
        Assert.That(app.Completed, Is.EqualTo(Enumerable.Range(1, Minutes)));
        Assert.That(
            app.Runs.Zip(app.Runs.Skip(1)).Where(static pair => pair.Second.Started < pair.First.Ended), Is.Empty);

        async Task RestartAllAsync()
        {
            await StopAsync(app.Running);
            await cluster.DelayAsync(Seconds(5 * random.NextDouble()));
            await StartAsync(random.Next(1, 4));
        }

        Task StartAsync(int count) =>
            Task.WhenAll(Enumerable.Range(0, count).Select(_ => SoonAsync(() => app.AddAsync())));

        Task StopAsync(IEnumerable<TestHost> hosts) =>
            Task.WhenAll(hosts.Select(host => SoonAsync(() => cluster.StopAsync(host))));

        async Task SoonAsync(Func<Task> step)
        {
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(random.Next(random.Next(2) == 0 ? 20 : 2000)));
            await step();
        }
    }
}
