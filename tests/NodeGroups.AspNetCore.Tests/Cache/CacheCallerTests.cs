using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using NodeGroups.Caching;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What a caller of the distributed cache sees as time passes.</summary>
internal sealed class CacheCallerTests
{
    [Test]
    public Task Session_should_stay_while_it_is_refreshed_and_then_expire() => TestCluster.RunAsync(1, static async cluster =>
    {
        IDistributedCache cache = (await StartAsync(cluster)).Get<IDistributedCache>();
        DistributedCacheEntryOptions sliding = new() { SlidingExpiration = TimeSpan.FromSeconds(10) };
        await cache.SetStringAsync("active", "session", sliding);
        await cache.SetStringAsync("idle", "session", sliding);

        await cluster.DelayAsync(TimeSpan.FromSeconds(8));
        await cache.RefreshAsync("active");
        await cluster.DelayAsync(TimeSpan.FromSeconds(8));

        Assert.That(await cache.GetStringAsync("active"), Is.EqualTo("session"));
        Assert.That(await cache.GetStringAsync("idle"), Is.Null);
    });

    [Test]
    public Task Write_should_return_only_when_the_others_have_it() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost writer = await StartAsync(cluster);
        TestHost reader = await StartAsync(cluster);
        await cluster.DelayAsync(TimeSpan.FromSeconds(1));

        await writer.Get<IDistributedCache>().SetStringAsync("key", "session");

        Assert.That(reader.Get<CacheStarter>().Statistics.Entries, Is.EqualTo(1));
    });

    [Test]
    public Task Full_cache_should_be_healthy_with_a_warning() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost host = await StartAsync(cluster);

        await host.Get<IDistributedCache>().SetAsync("large", new byte[600_000]);
        Assert.That(await CheckAsync(), Is.EqualTo((HealthStatus.Healthy, (string?)null)));

        await host.Get<IDistributedCache>().SetAsync("larger", new byte[700_000]);
        await cluster.DelayAsync(TimeSpan.FromSeconds(1));
        const string Warning = "The distributed cache is full, and is evicting entries.";
        Assert.That(await CheckAsync(), Is.EqualTo((HealthStatus.Healthy, Warning)));

        async Task<(HealthStatus, string?)> CheckAsync()
        {
            HealthReport report = await host.Get<HealthCheckService>().CheckHealthAsync();
            return (report.Status, report.Entries["nodegroups-cache"].Description);
        }
    });

    [Test]
    public Task Callers_of_an_instance_that_wakes_should_wait_until_it_has_caught_up() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            IDistributedCache running = (await StartAsync(cluster)).Get<IDistributedCache>();
            TestHost frozen = await StartAsync(cluster);
            await running.SetStringAsync("ticket", "valid");
            cluster.Pause(frozen, TimeSpan.FromSeconds(4));
            await running.RemoveAsync("ticket");

            Task<string?> read = frozen.Get<IDistributedCache>().GetStringAsync("ticket");
            await frozen.Get<IDistributedCache>().SetStringAsync("key", "session");

            Assert.That(await read, Is.Null);
            Assert.That(await running.GetStringAsync("key"), Is.EqualTo("session"));
        });

    private static Task<TestHost> StartAsync(TestCluster cluster) => cluster.StartAsync(
        $"web{cluster.Hosts.Count}",
        static host => host.Services.AddNodeGroupsDistributedCache(static cache => cache.BytesLimit = 1 << 20).AddHealthChecks());
}
