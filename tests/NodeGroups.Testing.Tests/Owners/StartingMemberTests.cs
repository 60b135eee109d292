using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>An instance owns no keys until its application has started, unless the jobs need it.</summary>
public sealed class StartingMemberTests
{
    private const string Subscribers = "subscribers";

    private static readonly RpcMethod<int, string> s_name = RpcMethod.Create<int, string>("name");
    private static readonly Topic<int> s_topic = Topic.Create<int>("numbers");

    [TestCase("all")]
    [TestCase(Subscribers)]
    [TestCase(Crew.Group)]
    public Task No_call_should_fail_while_an_instance_starts(string group) =>
        TestCluster.RunAsync(seed: 1, group, static async (cluster, group) =>
        {
            Crew crew = new(cluster);
            using IDisposable alone = cluster.Always(() => !crew.HasOverlap);
            for (int i = 1; i <= 3; i++)
            {
                await cluster.StartAsync($"w{i}", host => Add(host, crew, TimeSpan.Zero));
            }

            await cluster.UntilAsync(() => crew.IsSettled);
            Task starting = cluster.StartAsync("new", host => Add(host, crew, Seconds(3)));
            for (int i = 0; !starting.IsCompleted || i < 100; i++)
            {
                string key = Crew.Keys[i % Crew.Keys.Length];
                string owner = await cluster.Hosts[i % 3].Node.CallOwnerAsync(group, key, s_name, 0);
                if (!starting.IsCompleted && group == Crew.Group)
                {
                    Assert.That(crew.Working.Single(work => work.Key == key).Node.Name, Is.EqualTo(owner));
                }

                await cluster.DelayAsync(Seconds(0.03));
            }

            TestHost started = cluster.Hosts[3];
            await cluster.UntilAsync(() => crew.KeysOf(started).Length > 0 && crew.IsSettled, within: Seconds(3));
            string own = crew.KeysOf(started)[0];
            Assert.That(await cluster.Hosts[0].Node.CallOwnerAsync(group, own, s_name, 0), Is.EqualTo("new"));
            Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
        });

    [Test]
    public Task Starting_instance_should_work_if_the_jobs_need_it([Values(1, 2)] int minimum) =>
        TestCluster.RunAsync(seed: 2, minimum, static async (cluster, minimum) =>
        {
            Crew crew = new(cluster) { Options = new OwnerOptions { MinimumMembers = minimum } };
            for (int i = 1; i <= minimum; i++)
            {
                await cluster.StartAsync($"w{i}", host => Add(host, crew, TimeSpan.Zero));
            }

            Task starting = cluster.StartAsync("new", host => Add(host, crew, Seconds(20)));
            await cluster.DelayAsync(Seconds(5));
            await cluster.StopAsync(cluster.Hosts[0]);
            await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(3));

            using IDisposable undisturbed = cluster.Always(() => crew.HasOneForEach);
            await starting;
            await cluster.DelayAsync(Seconds(5));
        });

    [Test]
    public Task Instances_that_start_together_should_move_no_running_job() =>
        TestCluster.RunAsync(seed: 6, static async cluster =>
        {
            Crew crew = new(cluster);
            List<Task> starts = [];
            foreach (int seconds in (int[])[8, 5, 11])
            {
                starts.Add(cluster.StartAsync($"w{seconds}", host => Add(host, crew, Seconds(seconds))));
                await cluster.DelayAsync(Seconds(0.5));
            }

            await cluster.UntilAsync(() => crew.IsSettled, within: Seconds(2));
            using IDisposable undisturbed = cluster.Always(() => crew.HasOneForEach);
            await Task.WhenAll(starts);
            await cluster.DelayAsync(Seconds(5));
        });

    [Test]
    public Task Startup_should_end_if_it_waits_for_the_group_and_for_a_job() =>
        TestCluster.RunAsync(seed: 7, static async cluster =>
        {
            Crew crew = new(cluster);
            using IDisposable alone = cluster.Always(() => !crew.HasOverlap);
            TestHost first = (await crew.StartManyAsync(1))[0];
            Task starting = cluster.StartAsync("new", host =>
            {
                crew.Add(host);
                host.Services.AddHostedService(_ => new WaitingService(() => cluster.UntilAsync(
                    () => crew.Working.Any(work => work.Node.Name == "new"), within: Seconds(65))));
            });

            await cluster.UntilAsync(() => first.Node.Groups.Get(Crew.Group).Members.Count == 2, within: Seconds(1));
            await starting;
        });

    [Test]
    public Task Only_instance_should_own_all_keys_while_it_starts() =>
        TestCluster.RunAsync(seed: 3, static async cluster =>
        {
            INode? node = null;
            Task starting = cluster.StartAsync("only", host =>
            {
                Add(host, new Crew(cluster), Seconds(10));
                host.Services.AddOptions<HostOptions>().Configure<INode>((_, own) => node = own);
            });
            await cluster.DelayAsync(Seconds(5));

            Assert.That(await node!.CallOwnerAsync("all", "key", s_name, 0), Is.EqualTo("only"));
            await starting;
        });

    [Test]
    public Task Overloaded_owner_should_keep_its_keys() => TestCluster.RunAsync(seed: 5, static async cluster =>
    {
        TestHost caller = await cluster.StartAsync("caller", static host => host.Services
            .AddNodeGroupsHandler(s_name, static (INode node, int _) => node.Name));
        TestHost owner = await cluster.StartAsync("owner", static host => host.Services
            .AddNodeGroups(static options => (options.HandlerConcurrencyLimit, options.HandlerQueueLimit) = (1, 1))
            .AddNodeGroupsHandler(s_name, static async (TimeProvider clock, int _, CancellationToken stop) =>
            {
                await Task.Delay(Seconds(1), clock, stop);
                return "owner";
            }));
        await cluster.DelayAsync(Seconds(1));
        string key = Crew.Keys.First(key => caller.Node.All.View.FindOwner(key)!.Id == owner.Node.Id);

        Task<string>[] calls =
            [.. Enumerable.Range(0, 4).Select(i => caller.Node.CallOwnerAsync("all", key, s_name, i).AsTask())];
        await ((Task)Task.WhenAll(calls)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.That(calls.Count(call => call.IsFaulted), Is.EqualTo(2));
        Assert.That(await Task.WhenAll(calls.Where(call => !call.IsFaulted)), Is.All.EqualTo("owner"));
    });

    /// <summary>Its addresses are shards, which keep their keys even while they are down.</summary>
    [Test]
    public Task Defined_group_should_keep_a_starting_owner() => TestCluster.RunAsync(seed: 4, static async cluster =>
    {
        Crew crew = new(cluster);
        TestHost caller = await crew.StartAsync("caller");
        TestHost shard = await cluster.StartAsync("shard", host => Add(host, crew, Seconds(3)));
        await cluster.DelayAsync(Seconds(1));
        IGroup shards = caller.Node.Groups.Put("shards", [caller.Node.Address, shard.Node.Address]);
        NodeAddress address = shard.Node.Address;
        string key = Crew.Keys.First(key => shards.View.FindOwner(key)!.Address == address);

        using IDisposable kept = cluster.Always(() => shards.View.FindOwner(key)!.Address == address);
        await cluster.RestartAsync(shard);
    });

    private static void Add(IHostApplicationBuilder host, Crew crew, TimeSpan startTime)
    {
        host.Services
            .AddNodeGroupsHandler(s_name, static (INode node, int _) => node.Name)
            .AddNodeGroupsSubscriber<INode, int>(
                s_topic, static (_, _, _) => Task.CompletedTask, static options => options.Group = Subscribers);
        crew.Add(host);
        SlowService.Add(host, startTime);
    }

    private sealed class WaitingService(Func<Task> wait) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => wait();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
