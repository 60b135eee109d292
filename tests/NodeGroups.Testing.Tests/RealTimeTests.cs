namespace NodeGroups.Testing.Tests;

/// <summary>The cluster in real time and in the test's process.</summary>
public sealed class RealTimeTests
{
    [Test]
    [Category("Slow")]
    public async Task Faults_should_apply_and_disposal_should_release_every_host()
    {
        Ticker[] tickers;
        await using (TestCluster cluster = TestCluster.Start())
        {
            TestHost[] hosts = await cluster.StartManyAsync(3);
            tickers = [.. hosts.Select(host => host.Get<Ticker>())];
            await cluster.UntilAsync(() => tickers.All(ticker => ticker.Ticks > 0));

            cluster.Cut([hosts[0]], hosts[1..]);
            await cluster.UntilAsync(() => hosts[0].Node.All.View.Members.All(
                member => member.Name == "w1" || member.Status != MemberStatus.Alive));

            cluster.Crash(hosts[1]);
            cluster.Heal();
            await cluster.RestartAsync(hosts[1]);
            Assert.That(tickers[1].RanFinally, Is.False);

            tickers = [.. tickers, hosts[1].Get<Ticker>()];

            // A background service starts on the pool, and never runs if its host stops before that.
            await cluster.UntilAsync(() => tickers[^1].Ticks > 0);
            cluster.Pause(hosts[2], TimeSpan.FromDays(30));
        }

        Assert.That(tickers.Select(ticker => ticker.RanFinally && ticker.IsDisposed), Is.All.True);
    }

    [Test]
    public async Task Failure_of_always_should_be_thrown_once_by_the_next_wait()
    {
        await using TestCluster cluster = TestCluster.Start(seed: 5);
        cluster.Always(() => cluster.Seed == 6);

        TestClusterException failure =
            await Failure.OfAsync<TestClusterException>(cluster.DelayAsync(TimeSpan.FromDays(60)));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(failure.Message, Does.StartWith("The cluster failed").And.Contain("() => cluster.Seed == 6"));
            Assert.That(failure.ReplayCommand, Is.Null);
        }
    }

    [Test]
    public async Task Failure_of_always_should_be_thrown_by_the_disposal_if_nothing_waits()
    {
        TestCluster cluster = TestCluster.Start();
        Ticker ticker = (await cluster.StartAsync("w1", Applications.Usual)).Get<Ticker>();
        cluster.Always(() => false);

        await Failure.OfAsync<TestClusterException>(cluster.DisposeAsync().AsTask());

        Assert.That(ticker.IsDisposed);
    }

    [Test]
    public async Task Condition_should_be_checked_before_its_wait_times_out()
    {
        await using TestCluster cluster = TestCluster.Start();
        cluster.Log("the last line");

        await cluster.UntilAsync(() => true, within: TimeSpan.Zero);
        TimeoutException late = await Failure.OfAsync<TimeoutException>(cluster.UntilAsync(() => false, TimeSpan.Zero));

        Assert.That(late.Message, Does.Contain("() => false").And.EndWith("the last line"));
    }

    [Test]
    public async Task Disposal_should_end_waits_and_starts()
    {
        TestCluster cluster = TestCluster.Start();
        Task wait = cluster.UntilAsync(() => false, TimeSpan.MaxValue);
        Task start = cluster.StartAsync(
            "w1", Applications.With(start: (clock, token) => Task.Delay(Timeout.InfiniteTimeSpan, clock, token)));

        await cluster.DisposeAsync();

        await Failure.OfAsync<ObjectDisposedException>(wait);
        await Failure.OfAsync<OperationCanceledException>(start);
        await Failure.OfAsync<ObjectDisposedException>(cluster.StartAsync("w2"));
    }

    [Test]
    [Category("Slow")]
    public async Task Disposal_should_name_a_host_that_never_stops()
    {
        TestCluster cluster = TestCluster.Start();
        await cluster.StartAsync(
            "w1", Applications.With(stop: (_, _) => new TaskCompletionSource().Task, shutdownTimeout: TimeSpan.Zero));

        TimeoutException failure = await Failure.OfAsync<TimeoutException>(cluster.DisposeAsync().AsTask());

        Assert.That(failure.Message, Does.StartWith("The host w1 did not stop"));
    }

    [Test]
    public async Task Wrong_arguments_should_be_refused()
    {
        await using TestCluster cluster = TestCluster.Start();
        await using TestCluster other = TestCluster.Start();
        TestHost host = await cluster.StartAsync("w1");

        await Failure.OfAsync<ArgumentException>(cluster.StartAsync("w1"));
        await Failure.OfAsync<ArgumentException>(cluster.StartAsync(string.Empty));
        await Failure.OfAsync<ArgumentOutOfRangeException>(cluster.DelayAsync(Seconds(-1)));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(() => other.Crash(host), Throws.ArgumentException.With.Message.Contains("another cluster"));
            Assert.That(() => cluster.CutOneWay(host, host), Throws.ArgumentException);
            Assert.That(() => host.Get<Ticker>(), Throws.InvalidOperationException.With.Message.Contains("Ticker"));
            Assert.That(() => cluster.Loss = double.NaN, Throws.TypeOf<ArgumentOutOfRangeException>());
            Assert.That(() => cluster.Latency = Seconds(-1), Throws.TypeOf<ArgumentOutOfRangeException>());
            Assert.That(() => cluster.TimeLimit = TimeSpan.Zero, Throws.TypeOf<ArgumentOutOfRangeException>());
            Assert.That(() => cluster.Pause(host, TimeSpan.MaxValue), Throws.TypeOf<ArgumentOutOfRangeException>());
            Assert.That(() => host.ClockOffset = TimeSpan.MinValue, Throws.TypeOf<ArgumentOutOfRangeException>());
        }
    }
}
