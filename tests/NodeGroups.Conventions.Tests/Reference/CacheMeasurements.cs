using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace NodeGroups.Conventions.Tests;

/// <summary>Makes every instrument of the cache packages measure at least once.</summary>
internal static class CacheMeasurements
{
    private static readonly string[] s_metrics = ["published", "received", "failed", "cleared", "dropped"];

    public static async Task MakeAsync(INode one, INode other, MetricRecorder recorder)
    {
        await using ServiceProvider sender = Connect(one);
        await using ServiceProvider receiver = Connect(other);
        receiver.GetRequiredService<HybridCache>();
        await sender.GetRequiredService<HybridCache>().RemoveAsync("tea");

        // This one fails when it connects and is then cleared, and its queue overflows before it subscribes.
        Caching.NodeGroupsBackplane backplane = new(one);
        BackplaneMessage large = BackplaneMessage.CreateForEntryRemove("source", new string('k', 5 << 20), 1);
        backplane.Publish(large, new());
        backplane.Publish(large, new());
        backplane.Subscribe(new("cache", "id", "channel", _ => throw new IOException(), _ => { }, null, null));

        await Task.WhenAll(
            s_metrics.Select(name => recorder.WaitForAsync($"nodegroups.cache.{name}", NodeGroupsTelemetry.NodeTag)));
        backplane.Unsubscribe();

        await using ServiceProvider distributed =
            new ServiceCollection().AddNodeGroups(_ => { }).AddNodeGroupsDistributedCache().BuildServiceProvider();
        await distributed.GetRequiredService<IDistributedCache>().GetAsync("tea");
        recorder.Observe();
    }

    private static ServiceProvider Connect(INode node) =>
        new ServiceCollection().AddSingleton(node).AddHybridCache().AddNodeGroups().Services.BuildServiceProvider();
}
