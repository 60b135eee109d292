using System.Threading.RateLimiting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.ServiceDiscovery;

namespace NodeGroups.Conventions.Tests;

/// <summary>Makes the instruments of the output cache, the rate limits and service discovery measure.</summary>
internal static class WebMeasurements
{
    public static async Task MakeAsync(MetricRecorder recorder)
    {
        InMemoryNetwork network = new();
        await using ServiceProvider first = Create(network, seed: null);
        INode node = await first.StartNodeAsync();
        await using ServiceProvider second = Create(network, node);
        await second.StartNodeAsync();
        await Task.WhenAll(AcquireAsync(first, key: 0), AcquireAsync(second, key: 0));
        await first.GetRequiredService<ServiceEndpointResolver>().GetEndpointsAsync("http://catalog", CancellationToken.None);
        recorder.Observe();
        await node.Groups.Find("nodegroups.rate-limits")!.WaitForMembersAsync(2);

        // The keys of an owner that does not answer are decided without it, and its death may have cost an eviction.
        network.Loss = 1;
        await Task.WhenAll(Enumerable.Range(1, 64).Select(key => AcquireAsync(first, key)));
        await recorder.WaitForAsync("nodegroups.rate_limits.fallbacks", NodeGroupsTelemetry.NodeTag);
        await recorder.WaitForAsync("nodegroups.output_cache.cleared", NodeGroupsTelemetry.NodeTag);
        network.Loss = 0;
    }

    private static ServiceProvider Create(InMemoryNetwork network, INode? seed) => new ServiceCollection()
        .AddSingleton<IConfiguration>(new ConfigurationBuilder().Build())
        .AddNodeGroups(options =>
        {
            options.TransportFactory = network;
            Array.ForEach<NodeAddress>(seed is null ? [] : [seed.Address], options.Seeds.Add);
        })
        .AddNodeGroupsOutputCache().AddNodeGroupsRateLimiting().AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider()
        .BuildServiceProvider();

    private static async Task AcquireAsync(IServiceProvider services, int key)
    {
        await using RateLimiter limiter = NodeGroupsRateLimitPartition.GetFixedWindowLimiter(services, $"{key}", 1, TimeSpan.FromHours(1)).Factory($"{key}");
        await limiter.AcquireAsync();
    }
}
