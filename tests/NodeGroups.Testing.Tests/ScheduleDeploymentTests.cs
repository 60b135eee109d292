using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>Services and schedules of all nodes, while their instances are replaced.</summary>
internal sealed class ScheduleDeploymentTests
{
    private static readonly Topic<int> s_reports = Topic.Create<int>("reports");
    private static readonly RpcMethod<int, int> s_price = RpcMethod.Create<int, int>("price");

    /// <summary>With the shortest time, new nodes also find the schedule's creation among the messages of the last minute.</summary>
    [TestCase(20)]
    [TestCase(225)]
    [TestCase(500)]
    public Task Scheduled_message_should_keep_its_rhythm_through_deployments(int secondsBetween) =>
        TestCluster.RunAsync(1, secondsBetween, static async (cluster, secondsBetween) =>
        {
            const int Interval = 307;
            cluster.TimeLimit = TimeSpan.FromHours(1);
            TestHost[] hosts = await cluster.StartManyAsync(3);
            TimeSpan start = cluster.Elapsed;
            Dictionary<RumorId, double> runs = [];
            Array.ForEach(hosts, host => _ = ListenAsync(host));
            await hosts[0].Node.All.ScheduleGossipAsync(Seconds(Interval), s_reports, 0);

            while (runs.Count < 3 && cluster.Elapsed < Seconds(5 * Interval))
            {
                await cluster.DelayAsync(Seconds(secondsBetween));
                foreach (TestHost host in hosts)
                {
                    await cluster.StopAsync(host);
                    await cluster.RestartAsync(host);
                    _ = ListenAsync(host);
                }
            }

            Assert.That(runs.Values.Order().Take(3), Is.EqualTo([Interval, 2.0 * Interval, 3 * Interval]).Within(1));

            async Task ListenAsync(TestHost host)
            {
                await foreach (Rumor<int> report in host.Node.All.Subscribe(s_reports))
                {
                    runs.TryAdd(report.Id, (cluster.Elapsed - start).TotalSeconds);
                }
            }
        });

    [Test]
    public Task Schedule_with_a_key_should_be_one_after_a_restart_during_a_cut() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(3);
        await Task.WhenAll(hosts.Select(static host => ScheduleReportsAsync(host, seconds: 10)));
        cluster.Cut([hosts[0]], hosts[1..]);
        cluster.Kill(hosts[0]);
        await cluster.RestartAsync(hosts[0]);
        Assert.That(hosts[0].Node.All.Schedules, Is.Empty);
        await ScheduleReportsAsync(hosts[0], seconds: 10);

        cluster.Heal();
        await cluster.DelayAsync(Seconds(95));

        Assert.That(hosts.Select(static host => host.Node.All.Schedules.Count), Is.All.EqualTo(1));
        double[] runs = await ListenToTwoAsync(cluster, hosts[1], TimeSpan.Zero);
        Assert.That(runs[1] - runs[0], Is.EqualTo(10).Within(0.1));
    });

    [Test]
    public Task Member_that_gets_a_schedule_after_a_cut_should_have_the_rhythm_of_the_others() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(2);
        cluster.CutsEndConnections = true;
        cluster.Cut([hosts[0]], [hosts[1]]);
        await cluster.UntilAsync(() => hosts[0].Node.All.View.Members.Count == 1);
        TimeSpan start = cluster.Elapsed;
        await ScheduleReportsAsync(hosts[0], seconds: 100);
        await cluster.DelayAsync(Seconds(5));

        cluster.Heal();
        await cluster.UntilAsync(() => hosts[1].Node.All.Schedules.Count == 1);
        await cluster.StopAsync(hosts[0]);

        Assert.That(await ListenToTwoAsync(cluster, hosts[1], start), Is.EqualTo([100.0, 200]).Within(1));
    });

    [Test]
    public Task Old_gossip_of_a_creator_that_is_out_of_view_should_not_shift_the_rhythm() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await cluster.StartManyAsync(3);
        cluster.CutsEndConnections = true;
        cluster.Cut([hosts[0], hosts[1]], [hosts[2]]);
        await cluster.UntilAsync(() => hosts[0].Node.All.View.Members.Count == 2 && hosts[2].Node.All.View.Members.Count == 1);
        TimeSpan start = cluster.Elapsed;
        await ScheduleReportsAsync(hosts[0], seconds: 100);
        await cluster.StopAsync(hosts[0]);
        await cluster.DelayAsync(Seconds(5));

        cluster.Heal();
        await cluster.UntilAsync(() => hosts[2].Node.All.Schedules.Count == 1, Seconds(60));
        await cluster.StopAsync(hosts[1]);

        Assert.That(await ListenToTwoAsync(cluster, hosts[2], start), Is.EqualTo([100.0, 200]).Within(1));
    });

    [TestCase(10, 10)]
    [TestCase(20, 24)]
    public Task Schedule_with_a_key_should_keep_its_rhythm_unless_it_is_changed(int seconds, double firstRun) =>
        TestCluster.RunAsync(1, (seconds, firstRun), static async (cluster, test) =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(2);
            TimeSpan start = cluster.Elapsed;
            Schedule first = await ScheduleReportsAsync(hosts[0], seconds: 10);
            await cluster.DelayAsync(Seconds(4));

            Schedule second = await ScheduleReportsAsync(hosts[1], test.seconds);

            Assert.That(second.Id, Is.EqualTo(first.Id));
            Assert.That(hosts[0].Node.All.Schedules, Is.EqualTo([second]));
            Assert.That(await ListenToTwoAsync(cluster, hosts[0], start), Is.EqualTo([test.firstRun, test.firstRun + test.seconds]).Within(1));
        });

    [Test]
    public Task Key_of_a_schedule_should_be_a_name() => TestCluster.RunAsync(1, static async cluster =>
    {
        IGroup all = (await cluster.StartManyAsync(1))[0].Node.All;

        Task scheduling = all.ScheduleGossipAsync(Seconds(1), s_reports, 0, new ScheduleOptions { Key = "two words" }).AsTask();

        Assert.That(scheduling.Exception?.InnerException, Is.TypeOf<ArgumentException>().With.Property("ParamName").EqualTo("Key"));
    });

    [Test]
    public Task Instance_that_has_started_should_have_the_services_and_schedules_of_all() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.Latency = Seconds(0.02);
        TestHost old = await StartAsync(cluster, "old", () => Task.CompletedTask);
        await old.Node.All.ActivateServiceAsync("prices");
        await old.Node.All.ScheduleGossipAsync(Seconds(3600), s_reports, 0);
        await cluster.DelayAsync(Seconds(90));

        INode node = (await StartAsync(cluster, "new", () => cluster.DelayAsync(Seconds(1)))).Node;
        cluster.Kill(old);

        Assert.That(node.All.Schedules, Has.Count.EqualTo(1));
        Assert.That(await node.CallAsync(node.Address, s_price, 0), Is.EqualTo(42));
    });

    [Test]
    public Task Set_up_that_awaits_the_start_should_delay_it_by_five_seconds_and_not_fail_it() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost old = await StartAsync(cluster, "old", () => Task.CompletedTask);
        await old.Node.All.ActivateServiceAsync("prices");
        TaskCompletionSource started = new();

        TimeSpan time = await cluster.MeasureAsync(() => StartAsync(cluster, "new", () => started.Task));
        started.SetResult();
        await cluster.DelayAsync(Seconds(1));

        Assert.That(time, Is.InRange(Seconds(5), Seconds(5.5)));
        Assert.That(await old.Node.CallAsync(cluster.Hosts[1].Address, s_price, 0), Is.EqualTo(42));
    });

    private static Task<Schedule> ScheduleReportsAsync(TestHost host, int seconds) =>
        host.Node.All.ScheduleGossipAsync(Seconds(seconds), s_reports, 0, new ScheduleOptions { Key = "reports" }).AsTask();

    /// <returns>The seconds from a start to the next two messages.</returns>
    private static async Task<double[]> ListenToTwoAsync(TestCluster cluster, TestHost host, TimeSpan start)
    {
        await using ISubscription<int> reports = host.Node.All.Subscribe(s_reports);
        TimeSpan subscribed = cluster.Elapsed;
        return await reports.Where(_ => cluster.Elapsed > subscribed).Select(_ => (cluster.Elapsed - start).TotalSeconds).Take(2).ToArrayAsync();
    }

    private static Task<TestHost> StartAsync(TestCluster cluster, string name, Func<Task> setUp) =>
        cluster.StartAsync(name, host => host.Services.AddNodeGroups(options =>
        {
            options.JoinTimeout = Seconds(3);
            options.Services.Add("prices", async (context, _) =>
            {
                await setUp();
                context.Handle(s_price, static (_, _, _) => ValueTask.FromResult(42));
            });
        }));
}
