using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>A healthy owner keeps a job on one instance. Each test has several jobs, so that the hash prefers each
/// instance for some.</summary>
internal sealed class HealthyOwnerTests
{
    [Test]
    public Task New_instances_should_interrupt_no_job([Values(1, 2)] int minimum) =>
        TestCluster.RunAsync(1, minimum, static async (cluster, minimum) =>
    {
        Jobs jobs = new(cluster, minimum);
        await jobs.AddAsync(2);
        await cluster.DelayAsync(Seconds(5));
        TestHost caller = await cluster.StartAsync("caller");

        await jobs.AddAsync(4);
        await cluster.DelayAsync(Seconds(200));

        Assert.That(jobs.Starts, Is.EqualTo(Jobs.Names.Length));
        Assert.That(
            Jobs.Names.Select(job => caller.Node.Groups.Get(job).FindOwner(job)!.Name),
            Is.EqualTo(Jobs.Names.Select(job => jobs.Running.Single(run => run.Job == job).Host.Name)));
    });

    [Test]
    public Task Instance_that_completes_the_minimum_should_take_no_job() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        Jobs jobs = new(cluster, minimum: 2);
        await jobs.AddAsync(2);
        await cluster.DelayAsync(Seconds(5));

        for (int i = 0; i < 3; i++)
        {
            TestHost old = cluster.Hosts.Last(static host => host.IsRunning);
            await jobs.AddAsync(1);
            await cluster.DelayAsync(Seconds(0.1));
            await cluster.StopAsync(old);
            await cluster.DelayAsync(Seconds(40));
        }

        Assert.That(jobs.Running, Has.Count.EqualTo(Jobs.Names.Length));
        Assert.That(jobs.Interrupted, Does.Not.Contain(cluster.Hosts[0]));
    });

    [Test]
    public Task Former_minority_should_take_no_job() => TestCluster.RunAsync(1, static async cluster =>
    {
        Jobs jobs = new(cluster, minimum: 2);
        await jobs.AddAsync(3);
        await cluster.DelayAsync(Seconds(5));
        cluster.Cut([cluster.Hosts[0]], cluster.Hosts.Skip(1));
        await cluster.DelayAsync(Seconds(60));
        Assert.That(jobs.Interrupted, Is.Not.Empty.And.All.EqualTo(cluster.Hosts[0]));

        cluster.Heal();
        await cluster.DelayAsync(Seconds(100));

        Assert.That(cluster.Hosts[0].Node.All.View.Members, Has.Count.EqualTo(3));
        Assert.That(jobs.Interrupted, Is.All.EqualTo(cluster.Hosts[0]));
        Assert.That(jobs.Running, Has.Count.EqualTo(Jobs.Names.Length));
    });

    /// <remarks>A node of 0.1.3024 announces itself as <c>RunOwnedAsync</c> does, and counts only workers.</remarks>
    [Test]
    public Task Released_workers_should_always_see_their_minimum([Values(1, 2, 3)] int minimum) =>
        TestCluster.RunAsync(1, minimum, static async (cluster, minimum) =>
    {
        Jobs jobs = new(cluster, minimum);
        await jobs.AddAsync(3, isReleased: true);
        cluster.Always(() => jobs.Running.DistinctBy(static run => run.Job).Count() == jobs.Running.Count);

        foreach (bool isRollback in (bool[])[false, true])
        {
            foreach (TestHost old in cluster.Hosts.Where(static host => host.IsRunning).ToArray())
            {
                await jobs.AddAsync(1, isRollback);
                await cluster.StopAsync(old);
                await cluster.DelayAsync(Seconds(4));
                Assert.That(jobs.Running, Has.Count.EqualTo(Jobs.Names.Length));
                Assert.That(
                    jobs.Released.Where(static host => host.IsRunning).SelectMany(
                        static host => Jobs.Names.Select(job => host.Node.Groups.Get(job).Workers.Members.Count)),
                    Is.All.AtLeast(minimum));
            }
        }
    });

    private sealed class Jobs(TestCluster cluster, int minimum)
    {
        public static string[] Names { get; } = Crew.Keys[..12];

        public int Starts { get; private set; }

        public List<(string Job, TestHost Host)> Running { get; } = [];

        public List<TestHost> Interrupted { get; } = [];

        public List<TestHost> Released { get; } = [];

        public async Task AddAsync(int count, bool isReleased = false)
        {
            OwnerOptions options = new() { MinimumMembers = minimum };
            for (int i = 0; i < count; i++)
            {
                TestHost host = await cluster.StartAsync($"w{cluster.Hosts.Count}");
                Released.AddRange(isReleased ? [host] : []);
                Array.ForEach(Names, job => _ = isReleased
                    ? host.Node.RunOwnedAsync(job, [job], (_, stop) => WorkAsync(job, host, stop), options)
                    : host.Node.RunOnOneAsync(job, stop => WorkAsync(job, host, stop), options));
            }
        }

        private async Task WorkAsync(string job, TestHost host, CancellationToken stop)
        {
            Starts++;
            Running.Add((job, host));
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Running.Remove((job, host));
            Interrupted.Add(host);
        }
    }
}
