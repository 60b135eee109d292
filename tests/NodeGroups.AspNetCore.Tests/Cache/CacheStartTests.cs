using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using NodeGroups.Caching;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What the distributed cache checks at its start, and what it reports before and after.</summary>
internal sealed class CacheStartTests
{
    [Test]
    public async Task Host_should_have_the_entries_when_it_has_started()
    {
        await using CacheInstances instances = new();
        await (await instances.StartAsync<IDistributedCache>()).SetStringAsync("key", "session");

        CacheStarter second = await instances.StartAsync<CacheStarter>();

        Assert.That(second.Statistics.Entries, Is.EqualTo(1));
    }

    [Test]
    public async Task Health_should_be_degraded_before_the_start()
    {
        await using ServiceProvider services = Build(static _ => { });
        HealthCheckService health = services.GetRequiredService<HealthCheckService>();

        Assert.That((await health.CheckHealthAsync()).Status, Is.EqualTo(HealthStatus.Degraded));
    }

    [TestCase("127.0.0.1", false, ExpectedResult = false)]
    [TestCase("0.0.0.0", true, ExpectedResult = false)]
    [TestCase("0.0.0.0", false, ExpectedResult = true)]
    public async Task<bool> Cache_should_warn_if_other_machines_can_read_it(string host, bool hasKey)
    {
        await using ServiceProvider services = Build(node =>
        {
            node.Listen = new NodeAddress(host, 0);
            node.Advertise = NodeAddress.Loopback(0);
            node.Security =
                hasKey ? ClusterSecurity.FromKey(ClusterSecurity.CreateKey()) : ClusterSecurity.InsecurePlainText();
        });

        await services.GetRequiredService<IDistributedCache>().GetAsync("key");

        return services.GetFakeLogCollector().GetSnapshot().Any(static line => line.Id == 1962);
    }

    [Test]
    public async Task Limit_that_was_meant_in_mebibytes_should_be_refused()
    {
        await using ServiceProvider services = Build(static _ => { }, bytesLimit: 128);

        Assert.That(
            () => services.GetService<IDistributedCache>(),
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains("BytesLimit is 128"));
    }

    private static ServiceProvider Build(Action<NodeOptions> configure, long bytesLimit = 1 << 20)
    {
        ServiceCollection services = new();
        services.AddFakeLogging().AddHealthChecks();
        services.AddNodeGroups(configure).AddNodeGroupsDistributedCache(cache => cache.BytesLimit = bytesLimit);
        return services.BuildServiceProvider();
    }
}
