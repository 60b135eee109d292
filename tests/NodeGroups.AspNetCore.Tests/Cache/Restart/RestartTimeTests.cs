using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.Runtime;
using NodeGroups.Testing;
using NodeGroups.Values;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.RestartFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Instances that restart together wait for no timer, unless a later one may bring shared values.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class RestartTimeTests
{
    private const string OwnFolder = "data";
    private const string? InSeedsFolder = null;
    private const string NoFolder = "";

    /// <summary>The event ID of a node that starts a cluster alone.</summary>
    private const string Alone = "#1030";

    private static readonly int[] s_seeds = [.. Enumerable.Range(1, 20)];

    private static ValueMap<int> Map => ValueMap.Create<int>("limits");

    [Test]
    public Task Restart_of_all_should_wait_for_no_timer(
        [Values(OwnFolder, InSeedsFolder)] string? folder, [Values(1, 5)] int count) =>
        TestCluster.RunAsync(1, (folder, count), static async (cluster, given) =>
        {
            RestartFarm farm = CreateFarm(cluster, given.folder);
            TestHost[] hosts = await LeaveDataAsync(cluster, farm, given.count);

            TimeSpan time = await MeasureRestartAsync(cluster, hosts);

            // The instances take the cache's folder lock one by one.
            Assert.That(time, Is.LessThan(Seconds(0.05 * given.count)));
            Assert.That(await Task.WhenAll(hosts.Select(ReadValueAsync)), Is.All.EqualTo(100));
            await ExpectAsync(cluster, "tea", Basket);
            Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
        });

    /// <summary>No instance is the first in the folder if all write their files before any lists them, or if the files
    /// of killed instances are still there.</summary>
    [TestCase(2, 0)]
    [TestCase(4, 0)]
    [TestCase(2, 1)]
    public Task Instances_that_all_list_each_other_should_wait_for_no_timer(int count, int ended) =>
        TestCluster.RunAsync(1, (count, ended), static async (cluster, given) =>
        {
            RestartFarm farm = CreateFarm(cluster, OwnFolder, beforeListing: 1);
            TestHost[] hosts = await LeaveDataAsync(cluster, farm, given.count + given.ended);

            TimeSpan time = await MeasureRestartAsync(cluster, hosts[..given.count]);

            Assert.That(time, Is.LessThan(Seconds(0.05 * given.count)));
            await ExpectAsync(cluster, "tea", Basket);
        });

    [Test]
    public Task Instances_should_wait_for_a_listed_one_that_has_not_asked_to_join() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            RestartFarm farm = CreateFarm(cluster, OwnFolder);
            TestHost running = await farm.StartAsync();
            await (await running.Node.All.GetValuesAsync(Map)).SetAsync("max", 100);
            cluster.Pause(running, Seconds(1));

            int[] atStartup = await Task.WhenAll(StartAndReadAsync(farm), StartAndReadAsync(farm));

            Assert.That(atStartup, Is.All.EqualTo(100));
        });

    /// <summary>Only one instance may start alone, and all become ready with a member in common.</summary>
    [Test]
    [Seeds]
    public Task Restart_of_all_should_form_no_second_cluster(
        [Values(OwnFolder, InSeedsFolder)] string? folder, [Values(null, 1, 2)] int? listing) =>
        TestCluster.RunManyAsync(SeedsAttribute.Of(s_seeds), (folder, listing), static async (cluster, given) =>
        {
            RestartFarm farm = CreateFarm(cluster, given.folder, given.listing);
            TestHost[] hosts = await LeaveDataAsync(cluster, farm, count: 5);
            for (int spread = 1; spread <= 32; spread *= 2)
            {
                await farm.TakeLogAsync();

                NodeId[][] views = await Task.WhenAll(hosts.Select(host => RestartWithinAsync(host, spread)));

                string[] log = await farm.TakeLogAsync();
                Assert.That(log.Count(static line => line.StartsWith(Alone, StringComparison.Ordinal)), Is.AtMost(1));
                Assert.That(views[0].Where(id => views.All(view => view.Contains(id))), Is.Not.Empty);
                await cluster.UntilAsync(() => hosts.All(host => ListMembers(host).Length == hosts.Length), Seconds(1));
                await ExpectAsync(cluster, "tea", Basket);
                await farm.StopAllAsync();
            }

            async Task<NodeId[]> RestartWithinAsync(TestHost host, int milliseconds)
            {
                await cluster.DelayAsync(TimeSpan.FromMilliseconds(cluster.Random.Next(milliseconds)));
                await cluster.RestartAsync(host);
                return ListMembers(host);
            }

            static NodeId[] ListMembers(TestHost host) => [.. host.Node.All.View.Members.Select(static one => one.Id)];
        });

    [Test]
    public Task Instances_without_values_should_wait_for_a_later_one_that_has_them(
        [Values(NoFolder, InSeedsFolder)] string? folder) =>
        TestCluster.RunAsync(1, folder, static async (cluster, folder) =>
        {
            TestHost[] keeper = await LeaveDataAsync(cluster, CreateFarm(cluster, OwnFolder), 1);
            RestartFarm farm = CreateFarm(cluster, folder);

            Task<int[]> atStartup = Task.WhenAll(StartAndReadAsync(farm), StartAndReadAsync(farm));
            await cluster.DelayAsync(Seconds(1));
            await cluster.RestartAsync(keeper[0]);

            Assert.That(await atStartup, Is.All.EqualTo(100));
        });

    [Test]
    public Task Instances_should_wait_while_a_folder_of_values_is_locked() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            RestartFarm farm = CreateFarm(cluster, InSeedsFolder);
            TestHost[] hosts = await LeaveDataAsync(cluster, farm, count: 5);
            ISharedDisk disk = await farm.OpenDiskAsync();
            string name = disk.ListDataFolders(SeedsFolder)
                .First(static name => name.StartsWith("values-", StringComparison.Ordinal));
            using IDisposable? held = disk.TryLock(Path.Combine(SeedsFolder, $"{name}.lock"));

            TimeSpan time = await MeasureRestartAsync(cluster, hosts);

            Assert.That(time.TotalSeconds, Is.InRange(1.5, 1.7));
        });

    [TestCase(1, 5)]
    [TestCase(3, 1.5)]
    public Task Instances_with_further_seeds_should_wait_for_them(int count, double seconds) =>
        TestCluster.RunAsync(1, (count, seconds), static async (cluster, given) =>
        {
            RestartFarm farm = CreateFarm(cluster, OwnFolder);
            TestHost[] hosts = await LeaveDataAsync(cluster, farm, given.count);
            farm.Configure += static services =>
                services.AddNodeGroups(static node => node.Seeds.Add(NodeAddress.Parse("10.9.0.1:7400")));

            TimeSpan time = await MeasureRestartAsync(cluster, hosts);

            Assert.That(time.TotalSeconds, Is.InRange(given.seconds, given.seconds + 0.2));
        });

    /// <summary>Creates a farm in which all hosts register before the first one's first or second listing of the seeds
    /// folder. Real processes need 0.2 seconds between those listings, but they take no virtual time. With null, each
    /// host registers when it starts.</summary>
    private static RestartFarm CreateFarm(TestCluster cluster, string? folder, int? beforeListing = 2) => new(cluster)
    {
        KeepOnDiskFor = null,
        Configure = services => services.AddNodeGroups(node => node.DataFolder = folder),
        Faults = share =>
        {
            int registrations = 0;
            share.Before = (operation, path) =>
            {
                bool isRegistration = operation == nameof(ISharedDisk.Touch) && Path.GetExtension(path) == ".seed";
                if (isRegistration && ++registrations == beforeListing)
                {
                    RegisterAll(new SeedFolder(share, "/seeds", "default"));
                }
            };

            void RegisterAll(SeedFolder seeds)
            {
                foreach (TestHost host in cluster.Hosts.Where(host => !host.IsRunning))
                {
                    seeds.Write(host.Address, seeds.ReadId(host.Address) ?? NodeId.None);
                }
            }
        },
    };

    /// <summary>Starts instances, writes a shared value and an entry of the cache, and shuts them down.</summary>
    private static async Task<TestHost[]> LeaveDataAsync(TestCluster cluster, RestartFarm farm, int count)
    {
        TestHost[] hosts = await Task.WhenAll(Enumerable.Range(0, count).Select(_ => farm.StartAsync()));
        await (await hosts[0].Node.All.GetValuesAsync(Map)).SetAsync("max", 100);
        await Cache(hosts[0]).SetStringAsync(Basket, "tea");
        await cluster.DelayAsync(Seconds(1));
        await farm.StopAllAsync();
        return hosts;
    }

    /// <summary>Restarts the hosts, the first a moment before the others. They listen when its dials arrive.</summary>
    private static Task<TimeSpan> MeasureRestartAsync(TestCluster cluster, TestHost[] hosts) =>
        cluster.MeasureAsync(async () =>
        {
            cluster.Latency = Seconds(0.003);
            Task first = cluster.RestartAsync(hosts[0]);
            await cluster.DelayAsync(Seconds(0.001));
            await Task.WhenAll(hosts[1..].Select(cluster.RestartAsync).Append(first));
        });

    private static async Task<int> StartAndReadAsync(RestartFarm farm) => await ReadValueAsync(await farm.StartAsync());

    private static async Task<int> ReadValueAsync(TestHost host) =>
        (await host.Node.All.GetValuesAsync(Map)).GetValueOrDefault("max", 0);
}
