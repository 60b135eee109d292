using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>A listener to metrics or traces costs its own measurements when it throws, and no call.</summary>
[NonParallelizable]
internal sealed class HostileListenerTests
{
    [Test]
    public async Task Nodes_should_see_and_call_each_other_while_listeners_throw()
    {
        using MeterListener meters = new();
        meters.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == NodeGroupsTelemetry.SourceName)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        meters.SetMeasurementEventCallback<double>((_, _, _, _) => throw new InvalidOperationException());
        meters.SetMeasurementEventCallback<long>((_, _, _, _) => throw new InvalidOperationException());
        meters.Start();
        using ActivityListener activities = new()
        {
            ShouldListenTo = source => source.Name == NodeGroupsTelemetry.SourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStarted = _ => throw new InvalidOperationException(),
            ActivityStopped = _ => throw new InvalidOperationException(),
        };
        ActivitySource.AddActivityListener(activities);

        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        using IDisposable served = nodes[0].Handle(Methods.Echo, (value, _, _) => value == 0
            ? throw new InvalidOperationException()
            : ValueTask.FromResult(value));
        for (int i = 0; i < 10; i++)
        {
            GroupReply<int> replies = await nodes[1].All.CallAllAsync(Methods.Echo, i, null, cluster.Token);
            Assert.That(
                replies.Find(nodes[0].Id)?.Status, Is.EqualTo(i == 0 ? ReplyStatus.Faulted : ReplyStatus.Replied));
        }
    }

    [Test]
    public async Task Node_should_log_the_exception_of_a_listener([Values] bool listensToMetrics)
    {
        IOException failure = new();
        using MeterListener meters = new();
        meters.InstrumentPublished = (instrument, listener) =>
        {
            if (listensToMetrics && instrument.Meter.Name == NodeGroupsTelemetry.SourceName)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        meters.SetMeasurementEventCallback<double>((_, _, _, _) => throw failure);
        meters.Start();
        using ActivityListener activities = new()
        {
            ShouldListenTo = source => !listensToMetrics && source.Name == NodeGroupsTelemetry.SourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStopped = _ => throw failure,
        };
        ActivitySource.AddActivityListener(activities);
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.LoggerFactory = log);
        node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));

        await node.All.CallAllAsync(Methods.Echo, 1, null, cluster.Token);

        Assert.That((await log.FirstAsync(1080)).Exception, Is.SameAs(failure));
    }
}
