using System.Diagnostics;
using System.Diagnostics.Metrics;
using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>After any exception around a handler, its caller gets a reply and its place serves the next call.</summary>
[NonParallelizable]
internal sealed class HandlerPlaceAfterFaultTests
{
    private static readonly CallOptions s_patient = new() { Timeout = TimeSpan.FromSeconds(60) };

    [Test]
    public async Task Handler_should_be_answered_for_when_the_message_of_its_exception_throws()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartWithOnePlaceAsync(cluster);
        node.Handle(Methods.EchoText, ValueTask<string?> (_, _, _) => throw new Mute());

        CallFailedException? failure = Assert.ThrowsAsync<CallFailedException>(
            async () => await node.CallAsync(node.Address, Methods.EchoText, "", s_patient, cluster.Token));

        Assert.That(failure!.Error.Reason, Is.EqualTo(CallResult.HandlerFailed));
        Assert.That(failure.Error.Message, Is.EqualTo(nameof(Mute)));
        Assert.That(await node.CallAsync(node.Address, Methods.Echo, 7, s_patient, cluster.Token), Is.EqualTo(7));
    }

    [Test]
    public async Task Handler_should_serve_the_next_call_when_listeners_of_activities_throw([Values] bool atStart)
    {
        RpcMethod<int, int> traced =
            RpcMethod.Create($"test.traced-{atStart}", TestJson.Default.Int32, TestJson.Default.Int32);
        using ActivityListener listener = new()
        {
            ShouldListenTo = source => source.Name == NodeGroupsTelemetry.SourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> options) =>
                options.Name == traced.Name ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStarted = activity => ThrowIf(atStart && activity.Kind == ActivityKind.Server),
            ActivityStopped = activity => ThrowIf(!atStart && activity.Kind == ActivityKind.Server),
        };
        ActivitySource.AddActivityListener(listener);
        await using MemoryCluster cluster = new();
        Node node = await StartWithOnePlaceAsync(cluster);
        node.Handle(traced, (value, _, _) => ValueTask.FromResult(value));

        Assert.That(await node.CallAsync(node.Address, traced, 1, s_patient, cluster.Token), Is.EqualTo(1));
        Assert.That(await node.CallAsync(node.Address, traced, 2, s_patient, cluster.Token), Is.EqualTo(2));
    }

    [Test]
    public async Task Handler_should_be_answered_for_when_a_listener_of_the_meter_throws()
    {
        RpcMethod<int, int> failing =
            RpcMethod.Create("test.failing-with-meter", TestJson.Default.Int32, TestJson.Default.Int32);
        bool hasThrown = false;
        using MeterListener meters = new();
        meters.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == NodeGroupsTelemetry.HandlersFailed)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        meters.SetMeasurementEventCallback<long>(
            (_, _, tags, _) => ThrowIf(hasThrown |= tags[0].Value is "test.failing-with-meter"));
        meters.Start();
        await using MemoryCluster cluster = new();
        Node node = await StartWithOnePlaceAsync(cluster);
        node.Handle(failing, ValueTask<int> (_, _, _) => throw new NotSupportedException("no"));

        CallFailedException? failure = Assert.ThrowsAsync<CallFailedException>(
            async () => await node.CallAsync(node.Address, failing, 1, s_patient, cluster.Token));

        Assert.That((hasThrown, failure!.Error.Message), Is.EqualTo((true, "NotSupportedException: no")));
        Assert.That(await node.CallAsync(node.Address, Methods.Echo, 7, s_patient, cluster.Token), Is.EqualTo(7));
    }

    private static async Task<Node> StartWithOnePlaceAsync(MemoryCluster cluster)
    {
        Node node = await cluster.StartAsync("n0", options => options.HandlerConcurrencyLimit = 1);
        node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        return node;
    }

    private static void ThrowIf(bool condition)
    {
        if (condition)
        {
            throw new InvalidOperationException("A listener threw.");
        }
    }

    private sealed class Mute : Exception
    {
        public override string Message => throw new InvalidOperationException("The message threw.");
    }
}
