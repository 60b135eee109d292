using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The distributed cache is the L2 cache of a HybridCache.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class SecondLevelTests
{
    private static readonly HybridCacheEntryOptions s_hours = new() { Expiration = TimeSpan.FromHours(2), LocalCacheExpiration = TimeSpan.FromHours(2) };

    [Test]
    public Task Busy_key_should_not_stay_old_after_a_partition([Values(10, 100)] int seconds, [Values] bool isByTag) =>
        TestCluster.RunAsync(1, (seconds, isByTag), static async (cluster, given) =>
        {
            cluster.CutsEndConnections = true;
            TestHost[] hosts = await StartManyAsync(cluster, 3);
            foreach (TestHost host in hosts)
            {
                await ReadAsync(host, "old");
            }

            cluster.Cut(hosts[..1], hosts[1..]);
            await cluster.DelayAsync(Seconds(20));
            HybridCache writer = hosts[0].Get<HybridCache>();
            await (given.Item2 ? writer.RemoveByTagAsync("tag") : writer.RemoveAsync(Key));
            await cluster.DelayAsync(Seconds(given.Item1));
            cluster.Heal();
            for (int i = 0; i < 1500; i++)
            {
                await Task.WhenAll(ReadAsync(hosts[1], "new"), ReadAsync(hosts[2], "new"), cluster.DelayAsync(Seconds(0.01)));
            }

            Assert.That(await Task.WhenAll(hosts.Select(static host => ReadAsync(host, "new"))), Is.All.EqualTo("new"));
        });

    [Test]
    public Task Deployment_should_clear_no_memory() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartManyAsync(cluster, 3);
        foreach (TestHost host in hosts)
        {
            await ReadAsync(host, "old");
            await host.Get<HybridCache>().RemoveByTagAsync("tag");
            await cluster.DelayAsync(Seconds(3));
            await cluster.StopAsync(host);
            await cluster.RestartAsync(host);
            await host.Get<HybridCache>().SetAsync(Key, "new", s_hours);
        }

        await cluster.DelayAsync(Seconds(3));

        // The reason is also the value of a metric's tag, so it is never reworded.
        Assert.That(cluster.FindEvents(EventIds.CacheCleared), Has.None.Contains("merge"));
    });

    private static Task<TestHost[]> StartManyAsync(TestCluster cluster, int count) =>
        StartWithAsync(cluster, count, static services => services.AddNodeGroupsDistributedCache().AddHybridCache().AddNodeGroups());

    private static Task<string> ReadAsync(TestHost host, string inDatabase) =>
        host.Get<HybridCache>().GetOrCreateAsync(Key, _ => ValueTask.FromResult(inDatabase), s_hours, ["tag"]).AsTask();
}
