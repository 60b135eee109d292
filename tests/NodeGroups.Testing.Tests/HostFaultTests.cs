namespace NodeGroups.Testing.Tests;

/// <summary>Crashes, kills, pauses and wrong clocks.</summary>
public sealed class HostFaultTests
{
    [Test]
    public Task Kill_should_be_noticed_sooner_than_a_crash_and_neither_should_run_code() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(3);
            TimeSpan crash = await EndAsync(hosts[1], cluster.Crash);
            TimeSpan kill = await EndAsync(hosts[1], cluster.Kill);
            Assert.That(kill * 2, Is.LessThan(crash));

            async Task<TimeSpan> EndAsync(TestHost host, Action<TestHost> end)
            {
                await cluster.DelayAsync(Seconds(10.5));
                (Ticker ticker, NodeId id) = (host.Get<Ticker>(), host.Node.Id);
                int ticks = ticker.Ticks;
                end(host);
                TimeSpan noticed = await cluster.MeasureAsync(cluster.UntilWholeAsync);
                await cluster.StopAsync(host);
                Assert.That((host.IsRunning, host.Get<Ticker>()), Is.EqualTo((false, ticker)));

                await cluster.RestartAsync(host);
                await cluster.UntilWholeAsync();
                await cluster.DelayAsync(Seconds(2));
                Assert.That((ticker.Ticks, ticker.RanFinally, ticker.IsDisposed), Is.EqualTo((ticks, false, false)));
                Assert.That(host.Node.Id, Is.Not.EqualTo(id));
                return noticed;
            }
        });

    [Test]
    public Task Pause_should_hold_timers_and_frames_until_the_last_one_ends() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            Ticker ticker = hosts[1].Get<Ticker>();
            int ticks = ticker.Ticks;
            cluster.Pause(hosts[1], Seconds(1));
            cluster.Pause(hosts[1], Seconds(2) + TimeSpan.FromMicroseconds(100));
            cluster.Pause(hosts[1], Seconds(0.5));
            Task call = hosts[0].PostAsync(hosts[1], "waits");
            await cluster.DelayAsync(Seconds(2) + TimeSpan.FromMicroseconds(50));
            Assert.That((ticker.Ticks, hosts[1].Mail().Count, hosts[1].IsRunning), Is.EqualTo((ticks, 0, true)));

            await call;
            Assert.That(ticker.Ticks, Is.EqualTo(ticks + 1));
            Assert.That(cluster.Transcript, Has.One.EndsWith("w2 continues"));
        });

    [Test]
    public Task Process_that_pauses_often_should_get_what_has_arrived_over_a_long_route() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            cluster.Latency = Seconds(0.1);
            cluster.Pause(hosts[1], Seconds(0.2));
            Task call = hosts[0].PostAsync(hosts[1], "waits in the socket");
            await cluster.DelayAsync(Seconds(0.25));
            cluster.Pause(hosts[1], Seconds(0.2));

            Assert.That(hosts[1].Mail(), Has.Count.EqualTo(1));
            await call;
        });

    [Test]
    public Task Pause_should_delay_a_stop_and_end_with_its_process() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            TestHost host = (await cluster.StartManyAsync(2))[1];
            Ticker ticker = host.Get<Ticker>();
            cluster.Pause(host, Seconds(2));
            Task stop = cluster.StopAsync(host);
            await cluster.DelayAsync(Seconds(1.9));
            Assert.That(ticker.RanFinally, Is.False, "A paused process runs no code.");
            await stop;
            Assert.That(ticker.RanFinally);

            await cluster.RestartAsync(host);
            ticker = host.Get<Ticker>();
            cluster.Pause(host, Seconds(60));
            cluster.Crash(host);
            await cluster.RestartAsync(host);
            await cluster.Hosts[0].PostAsync(host, "reaches the new process");
            Assert.That(cluster.Elapsed, Is.LessThan(Seconds(60)));

            int ticks = host.Get<Ticker>().Ticks;
            cluster.Pause(host, Seconds(120));
            await cluster.DelayAsync(Seconds(119));
            Assert.That((ticker.Ticks, host.Get<Ticker>().Ticks), Is.EqualTo((0, ticks)));
            await cluster.DelayAsync(Seconds(2));
            await cluster.UntilWholeAsync();
        });

    [Test]
    public Task Crash_should_end_a_start_or_stop_without_running_code() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            Task start = cluster.StartAsync("w1", Applications.With(start: WaitAsync));
            await cluster.DelayAsync(Seconds(5));
            cluster.Crash(cluster.Hosts[0]);
            Assert.That((await Failure.OfAsync<OperationCanceledException>(start)).Message, Does.Contain("Crash or Kill"));

            TestHost slow = await cluster.StartAsync("w2", Applications.With(stop: WaitAsync));
            Task stop = cluster.StopAsync(slow);
            await cluster.DelayAsync(Seconds(5));
            cluster.Kill(slow);
            await stop;

            TestHost sudden = await cluster.StartAsync("w3", Applications.Usual);
            await cluster.DelayAsync(Seconds(5));
            stop = cluster.StopAsync(sudden);
            cluster.Crash(sudden);
            await stop;

            await cluster.DelayAsync(TimeSpan.FromMinutes(2));
            Assert.That(
                cluster.Hosts.Where(host => host.Get<Ticker>() is not { RanFinally: false, IsDisposed: false }),
                Is.Empty);

            static Task WaitAsync(TimeProvider clock, CancellationToken token) => Task.Delay(Seconds(10), clock, token);
        });

    [Test]
    public Task Clock_offset_should_move_only_the_date_and_outlive_a_restart() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            TestHost host = await cluster.StartAsync("w1", Applications.Usual);
            host.ClockOffset = TimeSpan.FromHours(-3);
            await cluster.DelayAsync(Seconds(5.5));
            Assert.That(host.Get<Ticker>().Ticks, Is.EqualTo(5));

            await cluster.RestartAsync(host);
            TimeProvider clock = host.Get<TimeProvider>();
            Assert.That(clock.GetUtcNow() - cluster.Clock.GetUtcNow(), Is.EqualTo(TimeSpan.FromHours(-3)));
            Assert.That(clock.GetTimestamp(), Is.EqualTo(cluster.Clock.GetTimestamp()));
        });
}
