using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>The three durations of calls describe the application's calls, and not those of the library.</summary>
[NonParallelizable]
internal sealed class CallMetricTests
{
    private const string Client = NodeGroupsTelemetry.ClientCallDuration;
    private const string Server = NodeGroupsTelemetry.ServerCallDuration;
    private const string ByOutcome = NodeGroupsTelemetry.CallDuration;

    [Test]
    public async Task Durations_should_cover_only_methods_and_callbacks_of_the_application()
    {
        ConcurrentQueue<string> recorded = [];
        using SemaphoreSlim arrived = new(0);
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name is Client or Server or ByOutcome)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) =>
        {
            Dictionary<string, object?> named = new(tags.ToArray());
            recorded.Enqueue($"{instrument.Name} {named.GetValueOrDefault(NodeGroupsTelemetry.MethodTag)}".TrimEnd());
            arrived.Release();
        });
        listener.Start();
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> ofSignalR =
            RpcMethod.CreateBytes("signalr.finish-hub-methods");
        nodes[0].Handle(ofSignalR, (request, _, _) => ValueTask.FromResult(request));
        nodes[1].Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        RemoteCallback<int, int> callback =
            nodes[1].CreateCallback<int, int>((value, _, _) => ValueTask.FromResult(value));

        await nodes[0].All.GetStatusAsync(cluster.Token);
        await nodes[0].All.CallAllAsync(RpcMethod.CreateBytes("nodegroups.unknown"), default, null, cluster.Token);
        await nodes[0].CallAsync(nodes[0].Address, ofSignalR, default, null, cluster.Token);
        await nodes[0].CallAsync(nodes[1].Address, Methods.Echo, 1, null, cluster.Token);
        await nodes[0].InvokeAsync(callback, 1, cancellationToken: cluster.Token);

        string[] expected =
        [
            ByOutcome, $"{Client} {Methods.Echo.Name}", $"{Server} {Methods.Echo.Name}",
            ByOutcome, $"{Client} {ReservedNames.InvokeCallback}", $"{Server} {ReservedNames.InvokeCallback}",
        ];
        while (recorded.Count < expected.Length)
        {
            await arrived.WaitAsync(cluster.Token);
        }

        Assert.That(recorded, Is.EquivalentTo(expected));
    }
}
