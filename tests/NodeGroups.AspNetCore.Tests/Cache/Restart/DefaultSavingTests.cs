using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using NodeGroups.Runtime;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.RestartFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Without <c>KeepOnDiskFor</c>, entries are saved wherever that is safe, and startup never suffers.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class DefaultSavingTests
{
    public enum Obstacle
    {
        Development,
        NoDataProtection,
        NoLocks,
        FailingKeyRing,
        HangingKeyRing,
        OtherKeyRing,
        OtherUser,
        OtherUserInStickyFolder,
        LongDowntime,
    }

    [Test]
    public Task Entries_should_outlast_a_restart_of_all([Values(1, 3, 20)] int instances) =>
        TestCluster.RunAsync(1, instances, static async (cluster, instances) =>
        {
            RestartFarm farm = new(cluster) { KeepOnDiskFor = null };
            await StartTogetherAsync(farm, instances);
            await Cache(cluster.Hosts[0]).SetStringAsync(Basket, "tea");
            for (int restart = 0; restart < 2; restart++)
            {
                await farm.StopAllAsync();

                // The other instances must wait for the one that loads, however slow the disk is.
                farm.Faults = share => share.Delay = () => cluster.DelayAsync(Seconds(0.05));
                await Task.WhenAll(Enumerable.Range(0, instances).Select(_ => farm.ExpectAtStartAsync("tea")));
                cluster.Hosts.TakeLast(instances).ToList().ForEach(host => ShareOf(host).Delay = static () => null);
            }

            Assert.That((await farm.TakeLogAsync()).FindWarningsAndErrors(), Is.Empty);
        });

    [Test]
    public Task Obstacle_should_cost_only_the_entries([Values] Obstacle obstacle) =>
        TestCluster.RunAsync(1, obstacle, static async (cluster, obstacle) =>
        {
            RestartFarm farm = new(cluster) { KeepOnDiskFor = null };
            IDataProtectionProvider keys = farm.Keys;
            await cluster.StopAsync(await farm.StartWithEntriesAsync());
            Assert.That(await farm.TakeLogAsync(), Has.One.Contains(Saved));
            await PlantAsync(cluster, farm, obstacle);
            TimeSpan start = cluster.Elapsed;

            TestHost host = await farm.ExpectAtStartAsync(basket: null);

            Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(1)));
            Assert.That((await farm.TakeLogAsync()).FindWarningsAndErrors(), Is.Empty);
            await Cache(host).RemoveAsync(Ticket);
            await cluster.StopAsync(host);
            (farm.Keys, farm.Faults, farm.Configure) = (keys, null, null);
            await cluster.StopAsync(await farm.ExpectAtStartAsync(basket: null));

            // Saving resumes once the obstacle is gone.
            host = await farm.StartAsync();
            await Cache(host).SetStringAsync(Basket, "coffee");
            await cluster.StopAsync(host);
            await farm.ExpectAtStartAsync("coffee");
        });

    [Test]
    public Task Instance_should_not_save_if_locks_work_on_one_machine_only() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            RestartFarm farm = new(cluster) { KeepOnDiskFor = null, Faults = static share => share.HasLocalLocks = true };
            TestHost first = await farm.StartWithEntriesAsync();
            TestHost second = await farm.StartAsync();
            cluster.Cut(first, second);
            await cluster.DelayAsync(Seconds(90));

            // The second instance has taken the file of the first for that of an ended process.
            await cluster.StopAsync(second);
            await Cache(first).RemoveAsync(Ticket);
            await cluster.StopAsync(first);

            await farm.ExpectAtStartAsync(basket: null);
        });

    [Test]
    public Task Key_ring_should_be_awaited_while_the_process_is_busy([Values] bool isBusy) =>
        TestCluster.RunAsync(1, isBusy, static async (cluster, isBusy) =>
        {
            RestartFarm farm = new(cluster) { KeepOnDiskFor = null };
            TestHost first = await farm.StartWithEntriesAsync();
            await Cache(first).RemoveAsync(Ticket);
            await cluster.StopAsync(first);

            // A container with a tenth of a core compiles the key ring's code for seconds.
            farm.CpuShare = isBusy ? 0.1 : 0.01;
            farm.Faults = share => DelayKeyRing(share, () => cluster.DelayAsync(Seconds(8)));
            TimeSpan start = cluster.Elapsed;
            await farm.ExpectAtStartAsync(isBusy ? "tea" : null);

            Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(isBusy ? 9 : 1)));
        });

    [Test]
    public Task Shutdown_next_to_a_lost_instance_should_be_as_fast_as_without_saving(
        [Values] bool isFrozen, [Values(1, 60)] int secondsSinceLoss) =>
        TestCluster.RunAsync(1, (int[])[isFrozen ? 1 : 0, secondsSinceLoss], static async (cluster, arguments) =>
        {
            TimeSpan withoutSaving = await StopAsync(TimeSpan.Zero);
            Assert.That(await StopAsync(null), Is.LessThan(withoutSaving + Seconds(0.5)));

            async Task<TimeSpan> StopAsync(TimeSpan? option)
            {
                RestartFarm farm = new(cluster) { KeepOnDiskFor = option };
                (TestHost last, TestHost lost) = (await farm.StartWithEntriesAsync(), await farm.StartAsync());
                if (arguments[0] == 1)
                {
                    cluster.Pause(lost, Seconds(600));
                }
                else
                {
                    cluster.Kill(lost);
                }

                await cluster.DelayAsync(Seconds(arguments[1]));
                TimeSpan start = cluster.Elapsed;
                await cluster.StopAsync(last);
                TimeSpan took = cluster.Elapsed - start;
                cluster.Kill(lost);
                return took;
            }
        });

    [Test]
    public Task Empty_cache_should_not_use_the_key_ring() => TestCluster.RunAsync(1, static async cluster =>
    {
        KeyStore store = new() { IsDown = true };
        RestartFarm farm = new(cluster) { KeepOnDiskFor = null, Keys = store.CreateProvider() };

        await cluster.StopAsync(await farm.StartAsync());
        await farm.StartAsync();

        Assert.That(store.Reads, Is.Zero);
        Assert.That((await farm.TakeLogAsync()).Where(static line => line.StartsWith("#195", StringComparison.Ordinal)), Is.Empty);
    });

    [Test]
    public Task Failing_key_ring_should_not_make_the_next_instance_wait_for_a_save() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            RestartFarm farm = new(cluster) { KeepOnDiskFor = null, Keys = new KeyStore { IsDown = true }.CreateProvider() };
            TestHost host = await farm.StartWithEntriesAsync();
            List<string> written = [];
            ShareOf(host).Before = (_, path) => written.Add(Path.GetFileName(path));

            await cluster.StopAsync(host);

            Assert.That(written, Has.None.EqualTo("saved"));
            Assert.That(await farm.TakeLogAsync(), Has.One.StartsWith(NotSaved));
        });

    /// <summary>Data Protection loads the key ring under a lock, so its own startup would queue behind that
    /// load.</summary>
    [Test]
    public Task Failing_store_should_be_found_without_loading_the_key_ring() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            KeyStore store = new();
            RestartFarm farm = new(cluster) { KeepOnDiskFor = null, Keys = store.CreateProvider() };
            await cluster.StopAsync(await farm.StartWithEntriesAsync());
            (farm.Keys, store.Reads) = (store.CreateProvider(), 0);
            using ServiceProvider failing = new KeyStore { IsDown = true }.CreateServices();
            farm.Configure = services => services.AddSingleton(failing.GetRequiredService<IKeyManager>());

            await farm.ExpectAtStartAsync(basket: null);

            Assert.That(store.Reads, Is.Zero);
        });

    [Test]
    public Task Instance_should_not_save_while_one_of_another_user_is_unreachable() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            RestartFarm farm = new(cluster) { KeepOnDiskFor = null };
            TestHost first = await farm.StartWithEntriesAsync();
            await PlantAsync(cluster, farm, Obstacle.OtherUser);
            TestHost other = await farm.StartAsync();
            cluster.Cut(first, other);
            await cluster.DelayAsync(Seconds(90));

            await cluster.StopAsync(first);
            await Cache(other).RemoveAsync(Ticket);
            await cluster.StopAsync(other);

            farm.Faults = null;
            await farm.ExpectAtStartAsync(basket: null);
            Assert.That(await farm.TakeLogAsync(), Has.None.Contains(Saved));
        });

    [Test]
    public Task Rolling_deployment_should_be_as_fast_as_without_saving_and_log_no_warning() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            RestartFarm farm = new(cluster) { KeepOnDiskFor = TimeSpan.Zero };
            await StartTogetherAsync(farm, 4);
            await Cache(cluster.Hosts[0]).SetStringAsync(Basket, "tea");
            TimeSpan withoutSaving = await DeployAsync(TimeSpan.Zero);

            // An upgrade, an ordinary deployment, a rollback, and another upgrade.
            foreach (TimeSpan? option in (TimeSpan?[])[null, null, TimeSpan.Zero, null])
            {
                Assert.That(await DeployAsync(option), Is.LessThan(withoutSaving + Seconds(0.2)));
            }

            await farm.StopAllAsync();
            await farm.ExpectAtStartAsync("tea");
            Assert.That((await farm.TakeLogAsync()).FindWarningsAndErrors(), Is.Empty);

            async Task<TimeSpan> DeployAsync(TimeSpan? option)
            {
                farm.KeepOnDiskFor = option;
                TimeSpan start = cluster.Elapsed;
                foreach (TestHost old in cluster.Hosts.TakeLast(4).ToArray())
                {
                    await farm.ExpectAtStartAsync("tea");
                    await cluster.StopAsync(old);
                }

                return cluster.Elapsed - start;
            }
        });

    [Test]
    public Task Fifty_instances_should_start_together_without_a_queue_or_a_search([Values] bool storesValues) =>
        TestCluster.RunAsync(1, storesValues, static async (cluster, storesValues) =>
        {
            RestartFarm farm = new(cluster) { KeepOnDiskFor = null, StoresValues = storesValues };
            farm.Faults = share => share.Delay = () => cluster.DelayAsync(Seconds(0.005));

            await StartTogetherAsync(farm, 50);

            // Opening the stores staggers the nodes, and the cache waits one more tick for nodes that start later.
            Assert.That(cluster.Elapsed, Is.LessThan(Seconds(storesValues ? 0.95 : 0.7)));
            Assert.That((await farm.TakeLogAsync()).FindWarningsAndErrors(), Is.Empty);
        });

    [Test]
    public Task Start_during_the_stop_of_the_last_should_keep_the_entries_and_bring_nothing_back() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            for (int delay = 0; delay < 20; delay++)
            {
                RestartFarm farm = new(cluster) { KeepOnDiskFor = null };
                Task stopping = cluster.StopAsync(await farm.StartWithEntriesAsync());
                await cluster.DelayAsync(TimeSpan.FromMilliseconds(delay));
                TestHost next = await farm.StartAsync();
                await Cache(next).RemoveAsync(Ticket);
                await stopping;
                await cluster.StopAsync(next);

                await cluster.StopAsync(await farm.ExpectAtStartAsync("tea"));
                await cluster.DelayAsync(TimeSpan.FromMinutes(2));
            }
        });

    [Test]
    public Task Instance_that_has_skipped_a_busy_lock_should_save_later() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            RestartFarm farm = new(cluster) { KeepOnDiskFor = null };
            ISharedDisk disk = await farm.OpenDiskAsync();
            TimeSpan start = cluster.Elapsed;
            using (disk.TryLock(Path.Combine(CacheFolder, "turn")))
            {
                await Cache(await farm.StartAsync()).SetStringAsync(Basket, "tea");
            }

            Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(1)));
            await farm.StopAllAsync();
            await farm.ExpectAtStartAsync("tea");
        });

    [Test]
    public Task Test_cluster_should_not_save_in_its_own_folder() => TestCluster.RunAsync(1, static async cluster =>
    {
        IDataProtectionProvider keys = new EphemeralDataProtectionProvider();
        TestHost host = await cluster.StartAsync(
            "web", host => host.Services.AddSingleton(keys).AddNodeGroupsDistributedCache());
        await Cache(host).SetStringAsync(Key, "session");

        await cluster.RestartAsync(host);

        await ExpectAsync(cluster, null);
    });

    private static Task<TestHost[]> StartTogetherAsync(RestartFarm farm, int instances) =>
        Task.WhenAll(Enumerable.Range(0, instances).Select(_ => farm.StartAsync()));

    private static void DelayKeyRing(FaultyShare share, Func<Task> delay)
    {
        // The header, the length and the block are read before the key ring is used.
        int reads = 0;
        share.Before = (operation, _) => reads += operation == nameof(FaultyShare.Read) ? 1 : 0;
        share.Delay = () => reads == 3 && ++reads > 0 ? delay() : null;
    }

    private static async Task PlantAsync(TestCluster cluster, RestartFarm farm, Obstacle obstacle)
    {
        switch (obstacle)
        {
            case Obstacle.Development:
                farm.Configure = static services => services.AddSingleton<IHostEnvironment>(
                    new HostingEnvironment { EnvironmentName = Environments.Development, ContentRootPath = "/" });
                break;
            case Obstacle.NoDataProtection:
                farm.Configure = static services => services.RemoveAll<IDataProtectionProvider>();
                break;
            case Obstacle.NoLocks:
                farm.Faults = static share => share.IgnoresLocks = true;
                break;
            case Obstacle.FailingKeyRing:
                farm.Keys = new KeyStore { IsDown = true }.CreateProvider();
                break;
            case Obstacle.HangingKeyRing:
                farm.Keys = new EphemeralDataProtectionProvider();
                farm.Faults = static share => DelayKeyRing(share, static () => new TaskCompletionSource().Task);
                break;
            case Obstacle.OtherKeyRing:
                farm.Keys = new EphemeralDataProtectionProvider();
                break;
            case Obstacle.OtherUser or Obstacle.OtherUserInStickyFolder:
                farm.Faults = share => share.Before = (operation, path) =>
                {
                    bool isForeign = obstacle == Obstacle.OtherUserInStickyFolder
                        && operation == nameof(FaultyShare.Delete) && path.Contains("cache-", StringComparison.Ordinal);
                    if (isForeign || path.StartsWith(CacheFolder, StringComparison.Ordinal))
                    {
                        throw new UnauthorizedAccessException($"Access to the path '{path}' is denied.");
                    }
                };
                break;
            default:
                await cluster.DelayAsync(TimeSpan.FromMinutes(16));
                break;
        }
    }
}
