using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>Schedules and services on an instance that stops.</summary>
internal sealed class ScheduleStopTests
{
    private static readonly RpcMethod<int, int> s_work = RpcMethod.Create<int, int>("work");
    private static readonly Topic<int> s_beats = Topic.Create<int>("beats");

    [TestCase(10, false, 10)]
    [TestCase(50, true, 21)]
    public Task Running_call_should_have_the_time_of_the_host(int seconds, bool isCancelled, int end) =>
        TestCluster.RunAsync(1, (seconds, isCancelled, end), static async (cluster, test) =>
        {
            List<Run> runs = [];
            await cluster.StartAsync("other");
            TestHost host = await StartAsync(cluster, "stopping", runs);
            await host.Node.Local.ScheduleAsync(Seconds(2), s_work, test.seconds);
            await cluster.DelayAsync(Seconds(3));

            await cluster.StopAsync(host);

            Assert.That(runs, Is.EqualTo([new Run(test.end, test.isCancelled)]));
        });

    [Test]
    public Task Slow_stops_should_neither_skip_nor_double_a_message() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(3);
        Dictionary<RumorId, double> beats = [];
        Array.ForEach(hosts, host => _ = ListenAsync(host));
        await hosts[0].Node.All.ScheduleGossipAsync(Seconds(5), s_beats, 0);
        TimeSpan start = cluster.Elapsed;

        // Each departure falls between two messages, because the members disagree for a moment then.
        await cluster.DelayAsync(Seconds(1));
        foreach (TestHost host in hosts.Concat(hosts))
        {
            Task next = cluster.DelayAsync(Seconds(20));
            await StopSlowlyAsync(cluster, host);
            await cluster.RestartAsync(host);
            _ = ListenAsync(host);
            await next;
        }

        Assert.That(beats.Values.Order(), Is.EqualTo(Enumerable.Range(1, 24).Select(run => start.TotalSeconds + (5 * run))).Within(0.5));

        async Task ListenAsync(TestHost host)
        {
            await foreach (Rumor<int> beat in host.Node.All.Subscribe(s_beats))
            {
                beats.TryAdd(beat.Id, cluster.Elapsed.TotalSeconds);
            }
        }
    });

    [Test]
    public Task Call_should_start_during_a_slow_stop_and_end_with_its_schedule() => TestCluster.RunAsync(1, static async cluster =>
    {
        List<Run> runs = [];
        IGroup all = (await StartAsync(cluster, "other", [])).Node.All;
        TestHost host = await StartAsync(cluster, "stopping", runs);
        Schedule schedule = await all.ScheduleAsync(Seconds(3), s_work, 50);
        Task stopping = StopSlowlyAsync(cluster, host);
        await cluster.DelayAsync(Seconds(5));

        await all.CancelScheduleAsync(schedule.Id);
        await stopping;

        Assert.That(runs, Is.EqualTo([new Run(2, IsCancelled: true)]));
    });

    [Test]
    public Task Service_that_is_activated_during_a_slow_stop_should_serve_and_end() => TestCluster.RunAsync(1, static async cluster =>
    {
        int removals = 0;
        IGroup all = (await cluster.StartAsync("other", Offer)).Node.All;
        Task stopping = StopSlowlyAsync(cluster, await cluster.StartAsync("stopping", Offer));
        await cluster.DelayAsync(Seconds(3));

        Assert.That((await all.ActivateServiceAsync("work")).Results, Is.EqualTo([true, true]));
        Assert.That((await all.CallAllAsync(s_work, 0)).Results, Is.EqualTo([42, 42]));
        await stopping;
        Assert.That(removals, Is.EqualTo(1));

        void Offer(IHostApplicationBuilder host) => host.Services.AddNodeGroups(options => options.Services.Add("work", (context, _) =>
        {
            context.Handle(s_work, static (_, _, _) => ValueTask.FromResult(42));
            context.OnRemoved(() =>
            {
                removals++;
                return ValueTask.CompletedTask;
            });
            return ValueTask.CompletedTask;
        }));
    });

    /// <summary>Stops a host whose owned work needs ten seconds to end.</summary>
    private static async Task StopSlowlyAsync(TestCluster cluster, TestHost host)
    {
        bool isWorking = false;
        _ = host.Node.RunOwnedAsync("mail", ["inbox"], async (_, stop) =>
        {
            isWorking = true;
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await cluster.DelayAsync(Seconds(10));
        });
        await cluster.UntilAsync(() => isWorking);
        await cluster.StopAsync(host);
    }

    private static Task<TestHost> StartAsync(TestCluster cluster, string name, List<Run> runs) => cluster.StartAsync(name, host => host.Services
        .Configure<HostOptions>(static options => options.ShutdownTimeout = Seconds(20))
        .AddNodeGroups(options => options.Handle(s_work, async (seconds, _, token) =>
        {
            TimeSpan start = cluster.Elapsed;
            await cluster.DelayAsync(Seconds(seconds)).WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            runs.Add(new Run(Math.Round((cluster.Elapsed - start).TotalSeconds), token.IsCancellationRequested));
            return 0;
        })));

    private sealed record Run(double Duration, bool IsCancelled);
}
