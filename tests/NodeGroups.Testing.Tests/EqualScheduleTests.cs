using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>Schedules without a key, which every instance creates at startup.</summary>
internal sealed class EqualScheduleTests
{
    private const int Interval = 100;

    private static readonly Topic<int> s_beats = Topic.Create<int>("beats");
    private static readonly RpcMethod<int, int> s_recount = RpcMethod.Create<int, int>("recount");

    internal enum Exit
    {
        Shutdown,
        CancelAndShutdown,
        Kill,
    }

    [Test]
    public Task Schedule_should_run_once_per_interval_through_deployments(
        [Values] ScheduleKind kind, [Values] Exit exit) =>
        TestCluster.RunAsync(1, (kind, exit), static async (cluster, test) =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, test.kind, 3);
            List<Schedule> own = [];
            foreach (TestHost host in fleet.Hosts)
            {
                own.Add(await fleet.ScheduleAsync(host));
                await cluster.DelayAsync(Seconds(3));
            }

            for (int step = 0; step < 9; step++)
            {
                await fleet.WaitUntilAsync(20 + (50 * step));
                TestHost host = fleet.Hosts[step % 3];
                if (test.exit == Exit.CancelAndShutdown)
                {
                    await host.Node.All.CancelScheduleAsync(own[step % 3].Id);
                }

                await fleet.RestartAsync(host, kills: test.exit == Exit.Kill);
                own[step % 3] = await fleet.ScheduleAsync(host);
            }

            await fleet.WaitUntilAsync(510);
            fleet.AssertRuns(100, 200, 300, 400, 500);
            fleet.AssertListed(own);
        });

    [Test]
    public Task Cancelling_should_end_the_runs_with_the_last_equal_schedule([Values] ScheduleKind kind) =>
        TestCluster.RunAsync(1, kind, static async (cluster, kind) =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, kind, 2);
            Schedule first = await fleet.ScheduleAsync(fleet.Hosts[0]);
            await fleet.WaitUntilAsync(30);
            Schedule second = await fleet.ScheduleAsync(fleet.Hosts[1]);
            IGroup all = fleet.Hosts[1].Node.All;

            Assert.That((await all.CancelScheduleAsync(first.Id)).Results, Is.EqualTo([true, true]));
            fleet.AssertListed([second]);
            await fleet.WaitUntilAsync(150);
            await all.CancelScheduleAsync(second.Id);

            await fleet.WaitUntilAsync(350);
            fleet.AssertRuns(100);
        });

    [Test]
    public Task Cancelling_should_not_leave_the_schedule_of_a_replaced_instance() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, ScheduleKind.Gossip, 3);
            await fleet.ScheduleAsync(fleet.Hosts[0]);
            Schedule successor = await fleet.ScheduleAsync(fleet.Hosts[1]);
            await fleet.RestartAsync(fleet.Hosts[0], kills: false);

            await fleet.Hosts[1].Node.All.CancelScheduleAsync(successor.Id);

            await fleet.WaitUntilAsync(150);
            fleet.AssertRuns();
            fleet.AssertListed([]);
        });

    [Test]
    public Task Schedules_that_differ_in_delay_or_value_should_stay_apart([Values] ScheduleKind kind) =>
        TestCluster.RunAsync(1, kind, static async (cluster, kind) =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, kind, 3);
            await fleet.ScheduleAsync(fleet.Hosts[0], delay: 10);
            await fleet.ScheduleAsync(fleet.Hosts[1], delay: 40);
            await fleet.WaitUntilAsync(20);
            await fleet.ScheduleAsync(fleet.Hosts[2], delay: 40, value: 1);

            await fleet.WaitUntilAsync(170);
            fleet.AssertRuns(10, 40, 60, 110, 140, 160);
        });

    [Test]
    public Task Two_equal_schedules_of_each_instance_should_stay_two([Values] ScheduleKind kind) =>
        TestCluster.RunAsync(1, kind, static async (cluster, kind) =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, kind, 2);
            await fleet.ScheduleAsync(fleet.Hosts[0]);
            await fleet.WaitUntilAsync(30);
            await fleet.ScheduleAsync(fleet.Hosts[0]);

            List<Schedule> own = [];
            foreach (TestHost host in Enumerable.Reverse(fleet.Hosts))
            {
                await fleet.RestartAsync(host, kills: false);
                own.AddRange(await Task.WhenAll(fleet.ScheduleAsync(host), fleet.ScheduleAsync(host, delay: Interval)));
            }

            await fleet.WaitUntilAsync(250);
            fleet.AssertRuns(100, 130, 200, 230);
            fleet.AssertListed(own);
        });

    [Test]
    public Task Instance_that_cancels_and_creates_again_should_add_no_run() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, ScheduleKind.Gossip, 2);
            await fleet.ScheduleAsync(fleet.Hosts[0]);
            Schedule cancelled = await fleet.ScheduleAsync(fleet.Hosts[1]);
            await fleet.Hosts[0].Node.All.CancelScheduleAsync(cancelled.Id);
            await fleet.WaitUntilAsync(30);

            Assert.That((await fleet.ScheduleAsync(fleet.Hosts[1])).Id, Is.Not.EqualTo(cancelled.Id));

            await fleet.WaitUntilAsync(250);
            fleet.AssertRuns(100, 200);
        });

    /// <summary>Each side takes the creators of the other side for departed.</summary>
    [Test]
    public Task Partition_should_cost_no_instance_its_schedule([Values] ScheduleKind kind, [Range(0, 3)] int last) =>
        TestCluster.RunAsync(1, (kind, last), static async (cluster, test) =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, test.kind, 4);
            List<Schedule> own = [];
            foreach (TestHost host in fleet.Hosts)
            {
                own.Add(await fleet.ScheduleAsync(host));
            }

            await fleet.CutAsync();
            await fleet.WaitUntilAsync(110);
            cluster.Heal();
            await fleet.WaitUntilAsync(190);
            fleet.Forget();

            await fleet.WaitUntilAsync(250);
            fleet.AssertListed(own);
            foreach (Schedule schedule in own.Except([own[test.last]]))
            {
                await fleet.Hosts[0].Node.All.CancelScheduleAsync(schedule.Id);
            }

            await fleet.WaitUntilAsync(350);
            fleet.AssertRuns(200, 300);
        });

    [Test]
    public Task Sides_of_a_partition_should_agree_on_the_run_times([Values] ScheduleKind kind) =>
        TestCluster.RunAsync(1, kind, static async (cluster, kind) =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, kind, 4);
            await fleet.CutAsync();
            await fleet.WaitUntilAsync(100);
            await fleet.ScheduleAsync(fleet.Hosts[0]);
            await fleet.WaitUntilAsync(130);
            await fleet.ScheduleAsync(fleet.Hosts[2]);
            await fleet.ScheduleAsync(fleet.Hosts[3]);

            cluster.Heal();
            await fleet.WaitUntilAsync(260);
            fleet.Forget();
            for (int step = 0; step < 4; step++)
            {
                await fleet.WaitUntilAsync(260 + (100 * step));
                await fleet.RestartAsync(fleet.Hosts[^(step + 1)], kills: false);
            }

            await fleet.WaitUntilAsync(660);
            fleet.AssertRuns(330, 430, 530, 630);
        });

    /// <summary>Such a creator cannot read the run times from its own copy of the schedules.</summary>
    [Test]
    public Task Creator_outside_the_group_should_neither_postpone_nor_add_a_run() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, ScheduleKind.Call, 1);
            TestHost web = await cluster.StartAsync("web");
            IGroup workers = fleet.Hosts[0].Node.Groups.Put("workers", [fleet.Hosts[0].Address]);
            double start = fleet.Now;
            for (int step = 0; step < 8; step++)
            {
                await fleet.WaitUntilAsync(start + (27 * step));
                await web.Node.Groups.Put("workers", [fleet.Hosts[0].Address])
                    .ScheduleAsync(Seconds(Interval), s_recount, 0);
                await cluster.StopAsync(web);
                await cluster.RestartAsync(web);
            }

            await fleet.WaitUntilAsync(250);
            fleet.AssertRuns(start + 100, start + 200);
            Assert.That(workers.Schedules, Has.Count.EqualTo(1));
        });

    [TestCase(5, 6, 6)]
    [TestCase(50, 6, 256, Category = "Slow")]
    public Task Equal_schedules_should_count_once_towards_the_limit(int instances, int schedules, int limit) =>
        TestCluster.RunAsync(1, (instances, schedules, limit), static async (cluster, test) =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, ScheduleKind.Gossip, test.instances, test.limit);
            await Task.WhenAll(fleet.Hosts.Select(ScheduleAllAsync));
            foreach (TestHost host in fleet.Hosts[..5])
            {
                await fleet.RestartAsync(host, kills: false);
                await ScheduleAllAsync(host);
            }

            await fleet.WaitUntilAsync(110);
            fleet.AssertRuns([.. Enumerable.Repeat(100.0, test.schedules)]);
            Assert.That(
                fleet.Hosts.Select(static host => host.Node.All.Schedules.Count),
                Is.All.EqualTo(test.instances * test.schedules));

            Task ScheduleAllAsync(TestHost host) =>
                Task.WhenAll(Enumerable.Range(0, test.schedules).Select(i => fleet.ScheduleAsync(host, value: i)));
        });

    /// <summary>Rolling upgrades keep such an entry in the ledger after its creator has left.</summary>
    [Test]
    public Task Schedule_without_a_variant_should_keep_running([Values] ScheduleKind kind) =>
        TestCluster.RunAsync(1, kind, static async (cluster, kind) =>
        {
            Fleet fleet = await Fleet.StartAsync(cluster, kind, 2);
            ScheduleData data = new(
                new ScheduleId(new NodeId(1, 1), 1),
                kind,
                kind == ScheduleKind.Call ? s_recount.Name : s_beats.Name,
                Seconds(Interval),
                Seconds(Interval),
                ScheduleOptions.Default.RunTimeout,
                JsonSerializer.SerializeToElement(0));
            LedgerEntry entry =
                new() { Key = LedgerEntry.KeyOf(data.Id), Version = 100, Writer = data.Id.Creator, Schedule = data };

            await fleet.Hosts[0].Node.All.CallAllAsync(LedgerMethods.Change, new LedgerChange(GroupName.All, [entry]));

            await fleet.WaitUntilAsync(250);
            fleet.AssertRuns(100, 200);
        });

    /// <summary>Instances that record the runs of their schedules, in seconds since they all had started.</summary>
    private sealed class Fleet(TestCluster cluster, ScheduleKind kind)
    {
        private readonly List<double> _runs = [];
        private readonly HashSet<RumorId> _messages = [];
        private TimeSpan _start;

        public TestHost[] Hosts { get; private set; } = [];

        public double Now => (cluster.Elapsed - _start).TotalSeconds;

        public static async Task<Fleet> StartAsync(TestCluster cluster, ScheduleKind kind, int count, int limit = 256)
        {
            cluster.TimeLimit = TimeSpan.FromHours(1);
            Fleet fleet = new(cluster, kind);
            for (int i = 0; i < count; i++)
            {
                TestHost host = await cluster.StartAsync($"node-{i}", app => app.Services.AddNodeGroups(Configure));
                fleet.Hosts = [.. fleet.Hosts, host];
                _ = fleet.ListenAsync(host);
            }

            fleet._start = cluster.Elapsed;
            return fleet;

            void Configure(NodeOptions options)
            {
                options.ScheduleLimit = limit;
                options.Handle(s_recount, (_, _, _) =>
                {
                    fleet._runs.Add(fleet.Now);
                    return ValueTask.FromResult(0);
                });
            }
        }

        public async Task<Schedule> ScheduleAsync(TestHost host, int? delay = null, int value = 0)
        {
            ScheduleOptions options = new() { Delay = delay is { } seconds ? Seconds(seconds) : null };
            return kind == ScheduleKind.Call
                ? await host.Node.All.ScheduleAsync(Seconds(Interval), s_recount, value, options)
                : await host.Node.All.ScheduleGossipAsync(Seconds(Interval), s_beats, value, options);
        }

        public async Task RestartAsync(TestHost host, bool kills)
        {
            if (kills)
            {
                cluster.Kill(host);
            }
            else
            {
                await cluster.StopAsync(host);
            }

            await cluster.RestartAsync(host);
            _ = ListenAsync(host);
        }

        public Task CutAsync()
        {
            cluster.CutsEndConnections = true;
            cluster.Cut(Hosts[..2], Hosts[2..]);
            return cluster.UntilAsync(() => Hosts.All(static host => host.Node.All.View.Members.Count == 2));
        }

        public Task WaitUntilAsync(double seconds) => cluster.DelayAsync(Seconds(seconds - Now));

        public void Forget() => _runs.Clear();

        /// <summary>Asserts that one message was published at each time, or that each member ran one call.</summary>
        public void AssertRuns(params double[] times)
        {
            int copies = kind == ScheduleKind.Call ? Hosts.Length : 1;
            Assert.That(_runs, Is.EqualTo(times.SelectMany(time => Enumerable.Repeat(time, copies))).Within(1));
        }

        public void AssertListed(List<Schedule> schedules) =>
            Assert.That(Hosts.Select(static host => host.Node.All.Schedules), Is.All.EquivalentTo(schedules));

        private async Task ListenAsync(TestHost host)
        {
            await foreach (Rumor<int> beat in host.Node.All.Subscribe(s_beats))
            {
                if (_messages.Add(beat.Id))
                {
                    _runs.Add(Now);
                }
            }
        }
    }
}
