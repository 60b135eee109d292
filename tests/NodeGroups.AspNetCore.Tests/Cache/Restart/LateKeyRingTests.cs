using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Testing;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;
using static NodeGroups.AspNetCore.Tests.RestartFarm;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The key ring is in a store that starts after the instances, as a database does after a reboot.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class LateKeyRingTests
{
    [Test]
    public Task Late_store_should_cost_no_entries([Values(1, 3)] int instances, [Values(3, 18)] int lateSeconds) =>
        TestCluster.RunAsync(1, (instances, lateSeconds), static async (cluster, state) =>
        {
            (RestartFarm farm, KeyStore store) = await SaveAndStopStoreAsync(cluster);

            Task starting = Task.WhenAll(Enumerable.Range(0, state.Item1).Select(_ => farm.ExpectAtStartAsync("tea")));
            await cluster.DelayAsync(Seconds(state.Item2));
            store.IsDown = false;

            await starting;
            string[] log = await farm.TakeLogAsync();
            Assert.That(
                log,
                Has.One.Match(@"is waiting up to \d+ s for the Data Protection key ring").And.One.Contains(Loaded));
            Assert.That(log, Has.None.Contains(NotLoaded));
        });

    [Test]
    public Task Store_that_hangs_for_a_while_should_cost_no_entries() => TestCluster.RunAsync(1, static async cluster =>
    {
        (RestartFarm farm, KeyStore store) = await SaveAndStopStoreAsync(cluster);

        // The client of a database has a timeout of 15 seconds for its connection.
        farm.Faults = share => share.Delay = () =>
            store is { IsDown: true, Reads: > 0 } ? cluster.DelayAsync(Seconds(15)) : null;
        Task starting = farm.ExpectAtStartAsync("tea");
        await cluster.DelayAsync(Seconds(10));
        store.IsDown = false;

        await starting;
        Assert.That(cluster.Elapsed, Is.GreaterThan(Seconds(15)));
    });

    [Test]
    public Task Store_that_never_returns_should_not_prevent_the_startup() => TestCluster.RunAsync(1, static async cluster =>
    {
        (RestartFarm farm, _) = await SaveAndStopStoreAsync(cluster);
        TimeSpan start = cluster.Elapsed;

        await farm.ExpectAtStartAsync(basket: null);

        Assert.That(cluster.Elapsed - start, Is.InRange(Seconds(20), Seconds(21)));
        Assert.That(
            await farm.TakeLogAsync(),
            Has.One.Match($"{NotLoaded}.*Timed out after waiting 20 s.*Connection refused"));
    });

    [Test]
    public Task Exception_of_the_store_should_be_logged_with_its_stack_trace([Values(1973, 1974, 1975)] int eventId) =>
        TestCluster.RunAsync(1, eventId, static async (cluster, eventId) =>
        {
            (RestartFarm farm, _) = await SaveAndStopStoreAsync(cluster);
            farm.Configure += static services => services.AddFakeLogging();
            TestHost host = await farm.StartWithEntriesAsync();
            FakeLogCollector log = host.Get<FakeLogCollector>();

            await cluster.StopAsync(host);

            Exception? logged = log.GetSnapshot().Single(line => line.Id.Id == eventId).Exception;
            Assert.That(logged?.ToString(), Does.Contain("KeyStore.GetAllElements"));
        });

    [Test]
    public Task Wait_should_take_half_of_a_short_startup_timeout() => TestCluster.RunAsync(1, static async cluster =>
    {
        (RestartFarm farm, _) = await SaveAndStopStoreAsync(cluster);
        farm.Configure += static services =>
            services.Configure<HostOptions>(host => host.StartupTimeout = Seconds(16));
        TimeSpan start = cluster.Elapsed;

        await farm.ExpectAtStartAsync(basket: null);

        Assert.That(cluster.Elapsed - start, Is.InRange(Seconds(8), Seconds(9)));
    });

    [Test]
    public Task Wrong_key_ring_should_be_refused_at_once() => TestCluster.RunAsync(1, static async cluster =>
    {
        (RestartFarm farm, _) = await SaveAndStopStoreAsync(cluster);
        farm.Keys = new KeyStore().CreateProvider();
        TimeSpan start = cluster.Elapsed;

        await farm.ExpectAtStartAsync(basket: null);

        Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(0.5)));
        Assert.That(await farm.TakeLogAsync(), Has.One.Match($"{NotLoaded}.*a different Data Protection key ring"));
    });

    [Test]
    public Task Shutdown_should_end_the_wait_and_leave_the_entries() => TestCluster.RunAsync(1, static async cluster =>
    {
        (RestartFarm farm, KeyStore store) = await SaveAndStopStoreAsync(cluster);
        Task starting = farm.StartAsync();
        await cluster.DelayAsync(Seconds(3));
        TimeSpan start = cluster.Elapsed;

        await cluster.StopAsync(cluster.Hosts[^1]);

        Assert.That(cluster.Elapsed - start, Is.LessThan(Seconds(2)));
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        store.IsDown = false;
        await farm.ExpectAtStartAsync("tea");
    });

    [Test]
    public Task Entry_should_expire_during_the_wait() => TestCluster.RunAsync(1, static async cluster =>
    {
        (RestartFarm farm, KeyStore store) = await SaveAndStopStoreAsync(cluster, ticketSeconds: 10);

        Task starting = farm.ExpectAtStartAsync("tea");
        await cluster.DelayAsync(Seconds(15));
        store.IsDown = false;

        await starting;
    });

    private static async Task<(RestartFarm Farm, KeyStore Store)> SaveAndStopStoreAsync(
        TestCluster cluster, double ticketSeconds = 0.001)
    {
        KeyStore store = new();
        RestartFarm farm = new(cluster) { Keys = store.CreateProvider() };
        TestHost host = await farm.StartWithEntriesAsync();
        DistributedCacheEntryOptions expiry = new() { AbsoluteExpirationRelativeToNow = Seconds(ticketSeconds) };
        await Cache(host).SetStringAsync(Ticket, "ada", expiry);
        await cluster.StopAsync(host);
        await farm.TakeLogAsync();

        // A new provider has not read the keys yet.
        (store.IsDown, store.Reads, farm.Keys) = (true, 0, store.CreateProvider());
        return (farm, store);
    }
}
