using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>How hosts start and stop.</summary>
[OwnProcess]
public sealed class HostLifeTests
{
    [Test]
    public Task Stop_should_run_in_order_whoever_asks_for_it() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(3);
        Ticker[] tickers = [.. hosts.Select(host => host.Get<Ticker>())];

        await cluster.StopAsync(hosts[0]);
        await cluster.UntilAsync(() => !hosts[2].Sees().Contains("w1"), within: Seconds(0.1));
        Assert.That(() => hosts[0].Node, Throws.InvalidOperationException.With.Message.Contains("w1 has stopped"));

        hosts[1].Get<IHostApplicationLifetime>().StopApplication();
        await cluster.UntilAsync(() => tickers[1].IsDisposed);
        Assert.That(hosts[1].IsRunning, Is.False);
        Assert.That(cluster.Transcript.Where(line => line.EndsWith("itself", StringComparison.Ordinal)),
            Has.Exactly(1).Items.And.All.Contains("w2 stops"));

        await Task.WhenAll(hosts.Select(cluster.RestartAsync));
        await cluster.UntilWholeAsync();
        Assert.That(tickers.Select(ticker => ticker.RanFinally && ticker.IsDisposed), Is.All.True);
        Assert.That(hosts.Select(host => host.IsRunning), Is.All.True);
    });

    [Test]
    public Task Start_should_pass_on_what_ends_it() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        int starts = 0;
        await Failure.OfAsync<InvalidDataException>(cluster.StartAsync("w1", Applications.With(
            start: (_, _) => ++starts == 1 ? throw new InvalidDataException() : Task.CompletedTask)));
        Assert.That(cluster.Hosts[0].IsRunning, Is.False);
        await cluster.RestartAsync(cluster.Hosts[0]);

        Task start = cluster.StartAsync(
            "w2", Applications.With(start: (clock, token) => Task.Delay(Timeout.InfiniteTimeSpan, clock, token)));
        await cluster.DelayAsync(Seconds(5));
        await cluster.StopAsync(cluster.Hosts[1]);
        Assert.That((await Failure.OfAsync<OperationCanceledException>(start)).Message, Does.Contain("w2 was stopped"));
        Assert.That(cluster.Transcript, Has.None.Contains("stops itself"));
        await cluster.UntilWholeAsync();
    });

    [Test]
    public Task Shutdown_timeout_should_pass_in_virtual_time_and_end_the_process() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            TestHost patient = await cluster.StartAsync("w1", Applications.With(
                stop: (clock, token) => Task.Delay(Timeout.InfiniteTimeSpan, clock, token),
                shutdownTimeout: Seconds(600)));
            TimeSpan stop = await cluster.MeasureAsync(
                () => Failure.OfAsync<OperationCanceledException>(cluster.StopAsync(patient)));
            Assert.That(stop, Is.InRange(Seconds(600), Seconds(603)));

            int rounds = 0;
            TestHost deaf = await cluster.StartAsync("w2", Applications.Running(async clock =>
            {
                while (true)
                {
                    await Task.Delay(Seconds(1), clock);
                    rounds++;
                }
            }));
            await cluster.UntilAsync(() => rounds == 1);
            await cluster.StopAsync(deaf);
            int atExit = rounds;
            await cluster.DelayAsync(Seconds(10));
            Assert.That(rounds, Is.EqualTo(atExit).And.InRange(30, 34));
        });

    [TestCase(false, "InvalidDataException: broken")]
    [TestCase(true, "OperationCanceledException: broken")]
    public async Task Background_service_that_throws_should_fail_the_run(bool isCancelled, string cause)
    {
        TestClusterException failure = await Failure.OfAsync<TestClusterException>(
            TestCluster.RunAsync(seed: 1, isCancelled, static async (cluster, isCancelled) =>
            {
                await cluster.StartAsync("w1", Applications.Running(async clock =>
                {
                    await Task.Delay(Seconds(5), clock);
                    throw isCancelled ? new OperationCanceledException("broken") : new InvalidDataException("broken");
                }));
                await cluster.DelayAsync(Seconds(60));
            }));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(failure.Cause, Does.Contain("Worker threw an exception on w1").And.Contain(cause));
            Assert.That(failure.Elapsed, Is.InRange(Seconds(5), Seconds(6)));
        }
    }

    [Test]
    public async Task Stop_that_nobody_awaits_should_fail_the_run_if_it_throws()
    {
        TestClusterException failure = await Failure.OfRunAsync(static async cluster =>
        {
            TestHost host = await cluster.StartAsync(
                "w1", Applications.With(stop: (_, _) => throw new InvalidDataException("broken")));
            host.Get<IHostApplicationLifetime>().StopApplication();
            await cluster.DelayAsync(Seconds(60));
        });

        Assert.That(failure.Cause, Does.Contain("w1 failed to stop").And.Contain("InvalidDataException: broken"));
    }
}
