using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The steps of scenarios with the distributed cache in a test cluster.</summary>
internal static class CacheSteps
{
    public const string Key = "key";

    public static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    public static IDistributedCache Cache(TestHost host) => host.Get<IDistributedCache>();

    public static Task<TestHost> StartAsync(TestCluster cluster)
    {
        cluster.TimeLimit = TimeSpan.FromHours(3);
        cluster.CutsEndConnections = true;
        return cluster.StartAsync(
            $"web{cluster.Hosts.Count}",
            static host => host.Services.AddNodeGroupsDistributedCache(static cache => cache.BytesLimit = 8 << 20).AddHealthChecks());
    }

    public static async Task<(TestHost, TestHost, TestHost)> StartThreeAsync(TestCluster cluster) =>
        (await StartAsync(cluster), await StartAsync(cluster), await StartAsync(cluster));

    /// <summary>Starts instances with other services than the cache.</summary>
    public static async Task<TestHost[]> StartWithAsync(TestCluster cluster, int count, Action<IServiceCollection> add)
    {
        for (int i = 0; i < count; i++)
        {
            await cluster.StartAsync($"web{i}", host => add(host.Services));
        }

        await cluster.DelayAsync(Seconds(1));
        return [.. cluster.Hosts];
    }

    public static async Task ExpectAsync(TestCluster cluster, string? value, string key = Key) => Assert.That(
        await Task.WhenAll(cluster.Hosts.Where(static host => host.IsRunning).Select(host => Cache(host).GetStringAsync(key))),
        Is.All.EqualTo(value));
}
