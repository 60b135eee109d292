using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>An instance that does not stay up, or cannot do the work, does not keep it from the others.</summary>
public sealed class SickInstanceTests
{
    [TestCase(1, 6)]
    [TestCase(100, 5)]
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
    [Sweep]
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
            ClusterStatus status = await hosts[^1].Node.GetClusterStatusAsync();
            Assert.That(
                status.Members.Where(member => member.FailingWork.Contains("job")).Select(member => member.Name),
                Is.EquivalentTo(shop.Sick));
        });

    [Test]
    public Task Job_that_fails_everywhere_should_move_slowly_and_find_who_recovers([Values(1, 4)] int count) =>
        TestCluster.RunAsync(seed: 1, count, static async (cluster, count) =>
        {
            Shop shop = new(cluster);
            TestHost[] hosts = await shop.StartAsync(count);
            shop.Sick.UnionWith(hosts.Select(host => host.Name));
            await cluster.DelayAsync(Seconds(1800));
            int moves = shop.Starts.Zip(shop.Starts.Skip(1)).Count(pair => pair.First != pair.Second);
            Assert.That(moves, Is.AtMost(35), "as often as one instance tries");

            shop.Sick.Remove(hosts[0].Name);
            await cluster.UntilAsync(() => shop.Runs.Count > 100, within: Seconds(1200));
            Assert.That(hosts[0].Node.GetStatus().FailingWork, Is.Empty);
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

            // It is stopped while it waits outside the group.
            await cluster.RestartAsync(hosts[0]);
            await cluster.StopAsync(hosts[1]);
            await cluster.UntilAsync(() => shop.Starts[^1] == hosts[0].Name, within: Seconds(2.5));
            Assert.That(cluster.Transcript, Has.None.Contains("warning"));
        });

    [Test]
    public Task Long_step_should_be_awaited_with_the_option() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        Shop shop = new(cluster) { Step = Seconds(300), Options = new OwnerOptions { HandOverTimeout = Seconds(310) } };
        TestHost[] hosts = await shop.StartAsync(2);
        await cluster.StopAsync(hosts[0]);
        await cluster.DelayAsync(Seconds(10));
        await cluster.RestartAsync(hosts[0]);

        await cluster.UntilAsync(() => shop.Starts[^1] == hosts[0].Name, within: Seconds(300));
        Assert.That(cluster.Transcript, Has.None.Contains("warning"));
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

        /// <returns>The hosts, in the order in which the hash prefers them.</returns>
        public async Task<TestHost[]> StartAsync(int count)
        {
            for (int i = 1; i <= count; i++)
            {
                await cluster.StartAsync(
                    $"w{i}", host => host.Services.AddSingleton(this).AddHostedServiceOnOne<Job>("job", Options));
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

            return [.. ranked];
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
