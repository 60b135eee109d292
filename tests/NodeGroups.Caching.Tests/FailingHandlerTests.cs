using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace NodeGroups.Caching.Tests;

/// <summary>The handlers of a subscription to the FusionCache backplane throw.</summary>
internal sealed class FailingHandlerTests
{
    private static readonly TimeSpan s_safety = TimeSpan.FromSeconds(30);

    [Test]
    public async Task Exception_of_the_connect_handler_should_be_logged_and_counted()
    {
        IOException failure = new("It fails on purpose.");
        await using Instances instances = new(Framework.Fusion);
        Instance instance = await instances.StartAsync();
        using MetricCollector<long> failed = instance.Collect("failed");
        IFusionCacheBackplane backplane = TakeBackplane(instance);

        backplane.Subscribe(new("cache", "own", "channel", _ => throw failure, static _ => { }, null, null));

        await failed.WaitForMeasurementsAsync(1, s_safety);
        Assert.That(instance.FindException(1902), Is.SameAs(failure));
    }

    [Test]
    public async Task Exception_while_an_outdated_write_is_expired_should_be_logged_and_counted()
    {
        IOException failure = new("It fails on purpose.");
        await using Instances instances = new(Framework.Fusion);
        Instance instance = await instances.StartAsync();
        using MetricCollector<long> failed = instance.Collect("failed");
        IFusionCacheBackplane backplane = TakeBackplane(instance);
        backplane.Subscribe(new("cache", "own", "channel", null, _ => throw failure, null, null));

        await backplane.PublishAsync(BackplaneMessage.CreateForEntryRemove("own", "tea", timestamp: 2), new());
        await backplane.PublishAsync(BackplaneMessage.CreateForEntrySet("own", "tea", timestamp: 1), new());

        await failed.WaitForMeasurementsAsync(1, s_safety);
        Assert.That(instance.FindException(1902), Is.SameAs(failure));
    }

    /// <summary>Returns the backplane of an instance, without the subscription of its cache.</summary>
    private static IFusionCacheBackplane TakeBackplane(Instance instance)
    {
        IFusionCacheBackplane backplane = instance.Get<IFusionCache>().Backplane!;
        backplane.Unsubscribe();
        return backplane;
    }
}
