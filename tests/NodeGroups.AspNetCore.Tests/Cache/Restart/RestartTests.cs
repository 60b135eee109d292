using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Caching;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.RestartFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>When the entries outlast a stop of all instances, and that a removed one never returns.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class RestartTests
{
    private static readonly RpcMethod<int, int> s_signOut = RpcMethod.Create<int, int>("sign-out");

    [Test]
    public Task Entries_should_outlast_a_stop_of_all([Values(1, 3, 5)] int instances) => TestCluster.RunAsync(1, instances, static async (cluster, instances) =>
    {
        RestartFarm farm = new(cluster);
        await farm.StartWithEntriesAsync();
        await Task.WhenAll(Enumerable.Range(1, instances - 1).Select(_ => farm.StartAsync()));
        await Cache(cluster.Hosts[^1]).RemoveAsync(Ticket);
        TimeSpan start = cluster.Elapsed;

        await farm.StopAllAsync();
        Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(2)));
        await Task.WhenAll(Enumerable.Range(0, instances).Select(_ => farm.ExpectAtStartAsync("tea")));

        string[] log = await farm.TakeLogAsync();
        Assert.That(log, Has.One.Match($"{Saved}.* 1 entries").And.One.Match($"{Loaded}.* 1 entries"));
        Assert.That(log.FindWarningsAndErrors(), Is.Empty);
    });

    [Test]
    public Task Instance_with_saved_entries_should_not_wait_for_members_that_wait_for_its_lock(
        [Values(2, 5)] int count, [Values] bool isDefault) =>
        TestCluster.RunAsync(1, (count, isDefault), static async (cluster, given) =>
        {
            RestartFarm farm = new(cluster);
            farm.KeepOnDiskFor = given.isDefault ? null : farm.KeepOnDiskFor;
            await cluster.StopAsync(await farm.StartWithEntriesAsync());

            // On a slow disk, the others are members before the first instance has read the entries.
            farm.Faults = share => share.Delay = () => cluster.DelayAsync(Seconds(0.002));
            Task<TestHost>[] starts = [.. Enumerable.Range(0, given.count).Select(_ => farm.StartAsync())];
            TimeSpan time = await cluster.MeasureAsync(() => Task.WhenAny(starts));

            Assert.That(time, Is.LessThan(Seconds(0.1)));
            await Task.WhenAll(starts);
            await ExpectAsync(cluster, "tea", Basket);
        });

    [Test]
    public Task Option_should_work_with_the_seeds_of_a_test_cluster() => TestCluster.RunAsync(1, static async cluster =>
    {
        IDataProtectionProvider keys = new EphemeralDataProtectionProvider();
        TestHost host = await cluster.StartAsync(
            "web", host => host.Services.AddSingleton(keys).AddNodeGroupsDistributedCache(static cache => cache.KeepOnDiskFor = Seconds(60)));
        await Cache(host).SetStringAsync(Key, "session");

        await cluster.RestartAsync(host);

        await ExpectAsync(cluster, "session");
    });

    [Test]
    public Task Entries_should_be_kept_only_if_the_last_instance_stops_in_order([Values] bool isKilled) =>
        TestCluster.RunAsync(1, isKilled, static async (cluster, isKilled) =>
        {
            RestartFarm farm = new(cluster);
            (TestHost a, TestHost b) = (await farm.StartWithEntriesAsync(), await farm.StartAsync());
            await cluster.StopAsync(a);
            await Cache(b).RemoveAsync(Ticket);
            if (isKilled)
            {
                cluster.Kill(b);
            }

            await cluster.StopAsync(b);

            await farm.ExpectAtStartAsync(isKilled ? null : "tea");
            Assert.That(await farm.TakeLogAsync(), Has.One.Contains(isKilled ? NotLoaded : Loaded));
        });

    [Test]
    public Task Crash_should_count_only_until_the_next_start() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        (TestHost a, TestHost b) = (await farm.StartWithEntriesAsync(), await farm.StartAsync());
        cluster.Kill(a);
        await Cache(b).RemoveAsync(Ticket);
        await farm.StartAsync();

        await farm.StopAllAsync();

        await farm.ExpectAtStartAsync("tea");
    });

    [Test]
    public Task Instance_that_has_missed_a_removal_should_not_save() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        (TestHost a, TestHost b) = (await farm.StartWithEntriesAsync(), await farm.StartAsync());
        cluster.Cut(a, b);
        cluster.Pause(a, Seconds(60));
        await Cache(b).RemoveAsync(Ticket);
        await cluster.StopAsync(b);
        await cluster.DelayAsync(Seconds(90));

        await cluster.StopAsync(a);

        await farm.ExpectAtStartAsync(basket: null);
        Assert.That(await farm.TakeLogAsync(), Has.Exactly(2).Contains(NotSaved).And.One.Contains(NotLoaded));
    });

    /// <summary>The steps of a stop and a start take a millisecond each, so the delays meet all of them.</summary>
    [Test]
    public Task Start_during_the_stop_of_the_last_should_bring_nothing_back([Values] bool hasOption) =>
        TestCluster.RunAsync(1, hasOption, static async (cluster, hasOption) =>
        {
            for (int delay = -15; delay < 15; delay++)
            {
                RestartFarm farm = new(cluster);
                TestHost old = await farm.StartWithEntriesAsync();
                farm.KeepOnDiskFor = hasOption ? farm.KeepOnDiskFor : TimeSpan.Zero;
                Task stopping = AfterAsync(-delay, () => cluster.StopAsync(old));
                await AfterAsync(delay, farm.StartAsync);
                TestHost next = cluster.Hosts[^1];
                await Cache(next).RemoveAsync(Ticket);
                await stopping;
                Assert.That(!hasOption || await Cache(next).GetStringAsync(Basket) == "tea", $"The basket is lost with a delay of {delay} ms.");
                await cluster.StopAsync(next);

                farm.KeepOnDiskFor = Seconds(60);
                await cluster.StopAsync(await farm.ExpectAtStartAsync(hasOption ? "tea" : null));
                await cluster.DelayAsync(TimeSpan.FromMinutes(2));
            }

            async Task AfterAsync(int milliseconds, Func<Task> step)
            {
                await cluster.DelayAsync(TimeSpan.FromMilliseconds(Math.Max(0, milliseconds)));
                await step();
            }
        });

    [Test]
    public Task Instance_without_the_option_should_delete_the_saved_entries_and_write_none() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        await cluster.StopAsync(await farm.StartWithEntriesAsync());
        List<string> operations = [];
        farm.KeepOnDiskFor = TimeSpan.Zero;

        // Every node locks its own file in the seeds folder.
        farm.Faults = share => share.Before = (operation, path) =>
            operations.Add(Path.GetExtension(path) == ".lock" ? "the node's lock" : operation);

        await cluster.StopAsync(await farm.StartWithEntriesAsync());

        Assert.That(operations, Has.None.AnyOf(nameof(FaultyShare.TryLock), nameof(FaultyShare.Write)));
        Assert.That(await farm.TakeLogAsync(), Has.One.Match("acknowledged its 2 entries.*KeepOnDiskFor"));
        farm.KeepOnDiskFor = Seconds(60);
        await farm.ExpectAtStartAsync(basket: null);
        Assert.That(await farm.TakeLogAsync(), Has.One.Match($"{NotLoaded}.*without KeepOnDiskFor"));
    });

    [Test]
    public Task Entries_should_be_saved_again_if_the_application_fails_to_start() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        TestHost first = await farm.StartWithEntriesAsync();
        await Cache(first).RemoveAsync(Ticket);
        await cluster.StopAsync(first);
        farm.Configure = static services => services.AddHostedService<BrokenService>();

        Task failing = farm.StartAsync();
        await failing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.That(failing.IsFaulted);
        farm.Configure = null;
        await farm.ExpectAtStartAsync("tea");
    });

    [Test]
    public Task Save_should_follow_the_handlers_and_outlast_the_time_to_stop([Values(5, 1000)] int handlerSeconds) =>
        TestCluster.RunAsync(1, handlerSeconds, static async (cluster, handlerSeconds) =>
        {
            RestartFarm farm = new(cluster);
            (TestHost a, TestHost b) = (await farm.StartWithEntriesAsync(), await farm.StartAsync());
            IDistributedCache cache = Cache(a);
            a.Node.Handle(s_signOut, async (_, _, _) =>
            {
                await cluster.DelayAsync(Seconds(4));
                await cache.RemoveAsync(Ticket, CancellationToken.None);
                await cluster.DelayAsync(Seconds(handlerSeconds));
                return 0;
            });
            Task calling = b.Node.All.CallAnyAsync(s_signOut, 0, new CallOptions { Timeout = Seconds(2000) }).AsTask();
            await cluster.DelayAsync(Seconds(1));

            await farm.StopAllAsync();

            await calling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await farm.ExpectAtStartAsync("tea");
        });

    [Test]
    public Task Entries_should_keep_their_expiries() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        TestHost old = await farm.StartAsync();
        await Cache(old).SetStringAsync(Basket, "tea", new DistributedCacheEntryOptions().SetSlidingExpiration(Seconds(600)));
        await Cache(old).SetStringAsync(Ticket, "ada", new DistributedCacheEntryOptions().SetAbsoluteExpiration(Seconds(200)));
        await cluster.StopAsync(old);
        await cluster.DelayAsync(Seconds(300));

        await farm.ExpectAtStartAsync("tea");

        await cluster.DelayAsync(Seconds(590));
        await ExpectAsync(cluster, "tea", Basket);
        await cluster.DelayAsync(Seconds(700));
        await ExpectAsync(cluster, null, Basket);
    });

    [TestCase(901, 0, "901.0 s ago, but KeepOnDiskFor is 900 s")]
    [TestCase(1, 3600, "in the future")]
    public Task Entries_from_another_time_should_not_be_loaded(int downtime, int clockAhead, string reason) =>
        TestCluster.RunAsync(1, (downtime, clockAhead, reason), static async (cluster, state) =>
        {
            RestartFarm farm = new(cluster);
            TestHost old = await farm.StartWithEntriesAsync();
            old.ClockOffset = Seconds(state.Item2);
            await cluster.StopAsync(old);
            await cluster.DelayAsync(Seconds(state.Item1));

            await farm.ExpectAtStartAsync(basket: null);

            Assert.That(await farm.TakeLogAsync(), Has.One.Match($"{NotLoaded}.*{state.Item3}"));
        });

    [Test]
    public Task Smaller_cache_should_load_all_records_of_tags_and_the_youngest_values() => TestCluster.RunAsync(1, static async cluster =>
    {
        RestartFarm farm = new(cluster);
        TestHost old = await farm.StartAsync();
        string record = StoredFormat.KeyOfTag("prices");
        await Cache(old).SetAsync(record, new byte[sizeof(long)]);
        for (int i = 0; i < 50; i++)
        {
            await cluster.DelayAsync(Seconds(1));
            await Cache(old).SetAsync($"page-{i}", new byte[100_000]);
        }

        await cluster.StopAsync(old);
        farm.BytesLimit = 1 << 20;
        IDistributedCache cache = Cache(await farm.StartAsync());
        await cluster.DelayAsync(Seconds(1));
        Assert.That(await farm.TakeLogAsync(), Has.One.Contains("The distributed cache is full"));
        await cache.SetAsync("new", new byte[100_000]);

        byte[]?[] values = await Task.WhenAll(new[] { record, "page-49", "page-41", "page-40" }.Select(key => cache.GetAsync(key)));
        Assert.That(values.Select(static value => value?.Length), Is.EqualTo(new int?[] { sizeof(long), 100_000, 100_000, null }));
    });

    private sealed class BrokenService : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => throw new InvalidOperationException("The release is broken.");

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
