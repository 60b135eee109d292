using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>An instance that does not stay up, or cannot do the work, does not keep it from the others.</summary>
public sealed class SickInstanceTests
{
    [TestCase(1, 6)]
    [TestCase(100, 6)]
    [Sweep]
    public Task Job_should_run_beside_a_crash_loop(int life, int runs) =>
        TestCluster.RunAsync(seed: 1, (life, runs), static async (cluster, input) =>
        {
            Shop shop = new(cluster) { Period = Seconds(400) };
            TestHost[] hosts = await shop.StartAsync(3);
            while (cluster.Elapsed < Seconds(2450))
            {
                cluster.Kill(hosts[0]);
                await cluster.DelayAsync(Seconds(250 - input.life));
                await cluster.RestartAsync(hosts[0]);
                await cluster.DelayAsync(Seconds(input.life));
            }

            Assert.That(shop.Runs, Has.Count.EqualTo(input.runs));
        });

    [TestCase(2, 1, 1, 1, 1150)]
    [TestCase(3, 1, 2, 1, 1150)]
    [TestCase(3, 1, 1, 90, 10)]
    [TestCase(8, 7, 1, 1, 900)]
    [Sweep(HasDistinctCases = true)]
    public Task Job_should_leave_sick_instances(int count, int sick, int minimum, int period, int runs) =>
        TestCluster.RunAsync(seed: 1, (count, sick, minimum, period, runs), static async (cluster, input) =>
        {
            Shop shop = new(cluster)
            {
                Period = Seconds(input.period),
                Options = new OwnerOptions { MinimumMembers = input.minimum },
            };
            TestHost[] hosts = await shop.StartAsync(input.count);
            shop.Sick.UnionWith(hosts[..input.sick].Select(host => host.Name));
            await cluster.DelayAsync(Seconds(1200));

            Assert.That(shop.Runs, Has.Count.AtLeast(input.runs));
            Assert.That(hosts.Select(FindOwner), Is.All.EqualTo(shop.Runs[^1]));
            Assert.That(await FindFailingAsync(hosts[^1]), Is.Empty, "they only stand by");
        });

    [Test]
    public Task Instance_should_be_named_until_the_job_runs_elsewhere() =>
        TestCluster.RunAsync(seed: 1, static async cluster =>
        {
            Shop shop = new(cluster);
            TestHost[] hosts = await shop.StartAsync(3);
            shop.Sick.UnionWith(hosts.Select(host => host.Name));
            await cluster.DelayAsync(Seconds(20));
            shop.Sick.Clear();
            Assert.That(await FindFailingAsync(hosts[^1]), Is.EqualTo([hosts[0].Name]));

            await cluster.DelayAsync(Seconds(30));

            Assert.That(await FindFailingAsync(hosts[^1]), Is.Empty);
            Assert.That(shop.Runs[^1], Is.EqualTo(hosts[1].Name));
        });

    [Test]
    [Sweep(HasDistinctCases = true)]
    public Task Job_should_resume_after_an_outage_although_its_last_owner_stays_sick(
        [Values(1200, 1265, 1330, 1350)] int outage) =>
        TestCluster.RunAsync(seed: 1, outage, static async (cluster, outage) =>
        {
            Shop shop = new(cluster);
            TestHost[] hosts = await shop.StartAsync(3);
            shop.Sick.UnionWith(hosts.Select(host => host.Name));
            await cluster.DelayAsync(Seconds(outage));
            Assert.That(await FindFailingAsync(hosts[0]), Has.Length.EqualTo(3));

            shop.Sick.IntersectWith([shop.Starts[^1]]);

            await cluster.UntilAsync(() => shop.Runs.Count > 0, within: Seconds(75));
        });

    [Test]
    [Sweep]
    public Task Job_that_fails_everywhere_should_be_tried_by_each_in_turn([Values(2, 3, 6)] int count) =>
        TestCluster.RunAsync(seed: 1, count, static async (cluster, count) =>
        {
            Shop shop = new(cluster);
            TestHost[] hosts = await shop.StartAsync(count);
            shop.Sick.UnionWith(hosts.Select(host => host.Name));
            await cluster.DelayAsync(Seconds(300));
            shop.Starts.Clear();

            await cluster.DelayAsync(Seconds(160 * count));

            string[] turns = [.. shop.Starts.Where((name, index) => index == 0 || name != shop.Starts[index - 1])];
            Assert.That(turns.Take(count), Is.EquivalentTo(shop.Sick));
            Assert.That(turns.Skip(count).Take(count), Is.EqualTo(turns.Take(count)));
        });

    [Test]
    public Task Job_that_recovers_in_its_turn_should_not_be_interrupted() =>
        TestCluster.RunAsync(seed: 1, static async cluster =>
        {
            Shop shop = new(cluster);
            TestHost[] hosts = await shop.StartAsync(2);
            shop.Sick.UnionWith(hosts.Select(host => host.Name));
            await cluster.DelayAsync(Seconds(600));
            await cluster.UntilAsync(() => shop.Starts[^1] == hosts[0].Name, within: Seconds(100));
            await cluster.UntilAsync(() => shop.Starts[^1] == hosts[1].Name, within: Seconds(100));
            await cluster.DelayAsync(Seconds(5));
            shop.Starts.Clear();

            shop.Sick.Clear();
            await cluster.DelayAsync(Seconds(300));

            Assert.That(shop.Starts, Is.EqualTo([hosts[1].Name]));
        });

    [Test]
    [Sweep(HasDistinctCases = true)]
    public Task All_instances_should_share_the_keys_soon_after_an_outage([Values(1200, 1225, 1250)] int outage) =>
        TestCluster.RunAsync(seed: 1, outage, static async (cluster, outage) =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(3);
            Dictionary<string, TestHost> workers = [];
            bool isDown = true;
            foreach (TestHost host in hosts)
            {
                _ = host.Node.RunOwnedAsync("job", Crew.Keys, (key, stop) =>
                {
                    workers[key] = isDown ? throw new IOException() : host;
                    return Task.Delay(Timeout.Infinite, stop);
                });

                // Instances that fail in lockstep all leave at once, and so all return at once.
                await cluster.DelayAsync(Seconds(7));
            }

            await cluster.DelayAsync(Seconds(outage));
            isDown = false;

            await cluster.UntilAsync(
                () => workers.Count == Crew.Keys.Length && workers.Values.Distinct().Count() == 3, within: Seconds(65));
        });

    /// <summary>An instance that has just returned, and will fail again, is no sign of a common outage.</summary>
    [Test]
    public Task Sick_instances_should_stay_out_for_ten_runs_beside_one_that_works() =>
        TestCluster.RunAsync(seed: 1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(5);
            Dictionary<TestHost, TimeSpan> started = [];
            List<TimeSpan> absences = [];
            foreach (TestHost host in hosts)
            {
                _ = host.Node.RunOwnedAsync("job", Crew.Keys, (_, stop) =>
                    host == hosts[0] ? Task.Delay(Timeout.Infinite, stop) : FailAsync(host, stop));
                await cluster.DelayAsync(Seconds(70));
            }

            await cluster.DelayAsync(Seconds(1200));

            Assert.That(absences, Is.Not.Empty.And.All.GreaterThan(Seconds(400)));

            async Task FailAsync(TestHost host, CancellationToken stop)
            {
                // A member starts again at most a run and the longest pause after its last start.
                if (started.TryGetValue(host, out TimeSpan last) && cluster.Elapsed - last > Seconds(101))
                {
                    absences.Add(cluster.Elapsed - last);
                }

                started[host] = cluster.Elapsed;
                await Task.Delay(Seconds(40), host.Get<TimeProvider>(), stop);
                throw new IOException();
            }
        });

    [Test]
    public Task Sick_instance_should_stay_in_a_group_that_needs_it() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        Shop shop = new(cluster) { Options = new OwnerOptions { MinimumMembers = 2 } };
        TestHost[] hosts = await shop.StartAsync(2);
        GroupView before = hosts[0].Node.Groups.Get("job");

        shop.Sick.Add(hosts[0].Name);
        await cluster.DelayAsync(Seconds(60));

        Assert.That(hosts[0].Node.GetStatus().FailingWork, Is.Not.Empty);
        Assert.That(hosts[0].Node.Groups.Get("job").Version, Is.EqualTo(before.Version));
    });

    [Test]
    public Task Sick_instance_should_not_interrupt_the_job_that_it_has_left() =>
        TestCluster.RunAsync(seed: 1, static async cluster =>
        {
            Shop shop = new(cluster) { Options = new OwnerOptions { MinimumMembers = 2 } };
            TestHost[] hosts = await shop.StartAsync(3);

            shop.Sick.Add(hosts[0].Name);
            await cluster.DelayAsync(Seconds(200));

            Assert.That(shop.Starts.SkipWhile(name => name == hosts[0].Name), Is.EqualTo([hosts[1].Name]));
        });

    [Test]
    public Task New_instance_should_take_the_job_at_once_only_if_it_is_needed() =>
        TestCluster.RunAsync(seed: 1, static async cluster =>
        {
            Shop shop = new(cluster);
            TestHost[] hosts = await shop.StartAsync(2);
            await cluster.DelayAsync(Seconds(5));
            await cluster.RestartAsync(hosts[0]);
            await cluster.DelayAsync(Seconds(20));
            Assert.That(shop.Starts[^1], Is.EqualTo(hosts[1].Name));

            // It is stopped while it waits.
            await cluster.RestartAsync(hosts[0]);
            await cluster.StopAsync(hosts[1]);
            await cluster.UntilAsync(() => shop.Starts[^1] == hosts[0].Name, within: Seconds(2.5));
            Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
        });

    [Test]
    public Task Long_step_should_be_awaited_with_the_option() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        Shop shop = new(cluster) { Step = Seconds(300), Options = new OwnerOptions { HandOverTimeout = Seconds(310) } };
        TestHost[] hosts = await shop.StartAsync(2);
        await cluster.DelayAsync(Seconds(10));

        _ = cluster.StopAsync(hosts[0]);

        await cluster.UntilAsync(() => shop.Starts[^1] == hosts[1].Name, within: Seconds(300));
        Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
    });

    [Test]
    public Task Keys_should_leave_a_member_only_while_all_fail_there() =>
        TestCluster.RunAsync(seed: 1, static async cluster =>
        {
            TestHost[] hosts = await cluster.StartManyAsync(3);
            Dictionary<string, TestHost> workers = [];
            bool isSick = true;
            foreach (TestHost host in hosts)
            {
                _ = host.Node.RunOwnedAsync("job", Crew.Keys, (key, stop) =>
                {
                    workers[key] = key == Crew.Keys[0] || (isSick && host == hosts[0]) ? throw new IOException() : host;
                    return Task.Delay(Timeout.Infinite, stop);
                });
            }

            await cluster.DelayAsync(Seconds(60));
            Assert.That(workers, Has.Count.EqualTo(Crew.Keys.Length - 1));
            Assert.That(workers.Values.Distinct(), Is.EquivalentTo(hosts[1..]));

            isSick = false;
            await cluster.UntilAsync(() => workers.ContainsValue(hosts[0]), within: Seconds(30));
            await cluster.DelayAsync(Seconds(50));
            Assert.That(hosts[0].Node.Groups.Get("job").Members, Has.Count.EqualTo(3));
        });

    [Test]
    public Task Host_should_not_start_if_a_constructor_lacks_a_service([Values] bool isIndirect) =>
        TestCluster.RunAsync(seed: 1, isIndirect, static async (cluster, isIndirect) =>
        {
            Exception failure = await Failure.OfAsync<InvalidOperationException>(cluster.StartAsync("w1", host =>
                (isIndirect ? host.Services.AddSingleton<Shop>() : host.Services).AddHostedServiceOnOne<Job>("job")));

            Assert.That(failure.Message, Does.Contain(isIndirect ? nameof(TestCluster) : nameof(Shop)));
        });

    private static async Task<string[]> FindFailingAsync(TestHost host) =>
    [
        .. from member in (await host.Node.GetClusterStatusAsync()).Members
           where member.FailingWork.Contains("job")
           select member.Name,
    ];

    private static string FindOwner(TestHost host) => host.Node.Groups.Get("job").FindOwner("job")!.Name;

    /// <summary>An application with a job, and the record of where that has run.</summary>
    internal sealed class Shop(TestCluster cluster)
    {
        public TimeSpan Period { get; init; } = Seconds(1);

        /// <summary>Gets how long a run takes, without a token.</summary>
        public TimeSpan Step { get; init; }

        public OwnerOptions? Options { get; init; }

        public HashSet<string> Sick { get; } = [];

        public List<string> Starts { get; } = [];

        public List<string> Runs { get; } = [];

        public HashSet<INode> Workers { get; } = [];

        /// <returns>The owner, and then the other hosts in the order in which the hash prefers them.</returns>
        public async Task<TestHost[]> StartAsync(int count)
        {
            for (int i = 1; i <= count; i++)
            {
                await cluster.StartAsync($"w{i}", host => host.Services.AddSingleton(this)
                    .Configure<HostOptions>(options => options.ShutdownTimeout += Step)
                    .AddHostedServiceOnOne<Job>("job", Options));
            }

            cluster.Always(() => cluster.Hosts.Count(host => host.IsRunning && Workers.Contains(host.Node)) <= 1);
            await cluster.DelayAsync(Seconds(1));
            List<Member> rest = [.. cluster.Hosts[0].Node.Groups.Get("job").Members];
            Assert.That(rest, Has.Count.EqualTo(count), "instances that start together do not wait");
            List<TestHost> ranked = [];
            while (new GroupView("job", 1, [.. rest]).FindOwner("job") is { } owner)
            {
                rest.Remove(owner);
                ranked.Add(cluster.Hosts.Single(host => host.Name == owner.Name));
            }

            return [.. ranked.OrderBy(static host => host.Name != FindOwner(host))];
        }
    }

    internal sealed class Job(Shop shop, INode node, TimeProvider clock) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            shop.Starts.Add(node.Name);
            shop.Workers.Add(node);
            try
            {
                using PeriodicTimer timer = new(shop.Period, clock);
                while (await timer.WaitForNextTickAsync(stoppingToken))
                {
                    await Task.Delay(shop.Step, clock, CancellationToken.None);
                    shop.Runs.Add(shop.Sick.Contains(node.Name) ? throw new IOException("No database.") : node.Name);
                }
            }
            finally
            {
                shop.Workers.Remove(node);
            }
        }
    }
}
