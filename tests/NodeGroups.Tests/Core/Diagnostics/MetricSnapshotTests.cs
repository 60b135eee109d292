using System.Diagnostics.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>What OpenTelemetry exports of nodes. Dashboards depend on each name, unit and tag.</summary>
[NonParallelizable]
internal sealed class MetricSnapshotTests
{
    /// <summary>All have the node's tag, besides these.</summary>
    private const string Expected =
        """
        nodegroups.call.duration Histogram s 0.0001..30: nodegroups.status
        nodegroups.channels.dropped LongSum {message}: nodegroups.reason
        nodegroups.connections LongGauge {connection}:
        nodegroups.connections.failed LongSum {connection}: nodegroups.reason
        nodegroups.dials.failed LongSum {dial}:
        nodegroups.frames.dropped LongSum {frame}: nodegroups.reason
        nodegroups.handlers.failed LongSum {run}: rpc.method
        nodegroups.members LongGauge {member}: nodegroups.status
        nodegroups.members.keys LongGauge {member}: nodegroups.key
        nodegroups.members.slow LongGauge {member}: nodegroups.member
        nodegroups.messages.loss DoubleGauge 1:
        nodegroups.network.io LongSum By: network.io.direction
        nodegroups.owners.keys LongGauge {key}:
        nodegroups.plan.bytes DoubleGauge By:
        nodegroups.plan.reliability DoubleGauge 1:
        nodegroups.plan.rounds DoubleGauge {hop}:
        nodegroups.probe.duration Histogram s 0.0001..30:
        nodegroups.probe.failed LongSum {probe}:
        nodegroups.probe.sent LongSum {probe}:
        nodegroups.queue.length LongGauge {item}: nodegroups.queue
        nodegroups.rumors.contradicted LongSum {payload}:
        nodegroups.rumors.delivered LongSum {rumor}:
        nodegroups.rumors.dropped LongSum {rumor}:
        nodegroups.rumors.held LongSum {rumor}:
        nodegroups.rumors.lost LongSum {rumor}:
        nodegroups.rumors.planned LongSum {rumor}: nodegroups.strategy
        nodegroups.rumors.redundant LongSum {payload}:
        nodegroups.rumors.refused LongSum {rumor}:
        nodegroups.rumors.repaired LongSum {rumor}:
        nodegroups.spawn.duration Histogram s 0.0001..30: nodegroups.status
        nodegroups.transfers.completed LongSum {transfer}:
        nodegroups.transfers.dropped LongSum {transfer}:
        nodegroups.transfers.held LongGauge By:
        nodegroups.values.bytes LongGauge By: nodegroups.group
        nodegroups.values.entries LongGauge {value}: nodegroups.group
        nodegroups.values.refused LongSum {value}: nodegroups.reason
        nodegroups.values.unstored LongGauge {change}:
        nodegroups.values.writes LongSum {write}: nodegroups.status
        rpc.client.call.duration Histogram s 0.005..10: error.type rpc.method rpc.status_code rpc.system.name
        rpc.server.call.duration Histogram s 0.005..10: error.type rpc.method rpc.status_code rpc.system.name
        """;

    [Test]
    public async Task Metrics_should_keep_their_names_kinds_units_and_tags_and_distinguish_nodes()
    {
        List<Metric> exported = [];
        using MeterProvider meters = Sdk.CreateMeterProviderBuilder()
            .AddMeter(NodeGroupsTelemetry.SourceName).AddInMemoryExporter(exported).Build();
        Dictionary<string, TaskCompletionSource> probed = new()
        {
            ["one"] = new(TaskCreationOptions.RunContinuationsAsynchronously),
            ["two"] = new(TaskCreationOptions.RunContinuationsAsynchronously),
        };
        using MeterListener probes = new();
        probes.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == NodeGroupsTelemetry.ProbeDuration)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        probes.SetMeasurementEventCallback<double>((_, _, tags, _) =>
            probed.GetValueOrDefault($"{tags[0].Value}")?.TrySetResult());
        probes.Start();
        await using MemoryCluster cluster = new();
        Node[] nodes = [await StartAsync("one"), await StartAsync("two")];
        foreach (Node node in nodes)
        {
            await node.All.WaitForMembersAsync(2, cluster.Token);
        }

        foreach (Node node in nodes)
        {
            await node.All.CallAllAsync(Methods.Echo, 0, null, cluster.Token);
            await node.All.CallAllAsync(Methods.Echo, 1, null, cluster.Token);
            await node.All.GossipAsync(Methods.Numbers, 1, cluster.Token);
            await node.SpawnAsync(null, cluster.Token);
        }

        await Task.WhenAll(probed.Values.Select(one => one.Task)).WaitAsync(cluster.Token);

        meters.ForceFlush();

        string found = string.Join('\n', exported.Select(Describe).Order(StringComparer.Ordinal));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(found, Is.EqualTo(Expected), found);
            foreach (Metric metric in exported)
            {
                Assert.That(
                    Points(metric).Select(point => point.Tags.GetValueOrDefault(NodeGroupsTelemetry.NodeTag)),
                    Is.SupersetOf((string[])["one", "two"]).And.No.Null,
                    metric.Name);
            }
        }

        async Task<Node> StartAsync(string name)
        {
            Node node = await cluster.StartAsync(
                name, options => options.Processes.Launcher = NodeLaunchers.InProcess(new NodeHostOptions()));
            node.Handle(Methods.Echo, (value, _, _) => value > 0
                ? ValueTask.FromResult(value)
                : throw new InvalidOperationException());
            return node;
        }
    }

    [Test]
    public async Task Nodes_of_one_name_should_be_series_of_their_own()
    {
        List<Metric> exported = [];
        using MeterProvider meters = Sdk.CreateMeterProviderBuilder()
            .AddMeter(NodeGroupsTelemetry.SourceName).AddInMemoryExporter(exported).Build();
        await using MemoryCluster cluster = new();
        await cluster.StartAsync("twin");
        Node second = await StartTwinAsync(2);
        await StartTwinAsync(3);
        Assert.That(Names(), Is.EquivalentTo((string[])["twin", "twin#2", "twin#3"]));

        await second.DisposeAsync();
        Assert.That(Names(), Is.EquivalentTo((string[])["twin", "twin#3"]));

        await StartTwinAsync(4);
        Assert.That(Names(), Is.EquivalentTo((string[])["twin", "twin#2", "twin#3"]), "a restart makes no new series");

        Task<Node> StartTwinAsync(int host) =>
            cluster.StartAsync("twin", options => options.Listen = new NodeAddress($"host{host}", 7400));

        IEnumerable<object?> Names()
        {
            exported.Clear();
            meters.ForceFlush();
            return Points(exported.Single(metric => metric.Name == NodeGroupsTelemetry.Connections))
                .Select(point => point.Tags[NodeGroupsTelemetry.NodeTag]);
        }
    }

    [Test]
    public async Task Calls_of_unknown_methods_should_share_one_series()
    {
        TaskCompletionSource<string> refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == NodeGroupsTelemetry.ServerCallDuration)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            string told = string.Join(' ', tags.ToArray().Select(tag => $"{tag.Key}={tag.Value}"));
            if (told.Contains("error.type", StringComparison.Ordinal))
            {
                refused.TrySetResult(told);
            }
        });
        listener.Start();
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);

        Assert.ThrowsAsync<CallFailedException>(async () =>
            await nodes[0].CallAsync(nodes[1].Address, Methods.Echo, 1, null, cluster.Token));

        Assert.That(await refused.Task.WaitAsync(cluster.Token), Is.EqualTo(
            "rpc.system.name=nodegroups rpc.method=_OTHER rpc.status_code=UnknownService error.type=UnknownService "
            + "nodegroups.node=n1"));
    }

    private static string Describe(Metric metric)
    {
        (IReadOnlyDictionary<string, object?> Tags, double[] Bounds)[] points = [.. Points(metric)];
        IEnumerable<string> tags = points.SelectMany(point => point.Tags.Keys).Distinct()
            .Except([NodeGroupsTelemetry.NodeTag]).Order(StringComparer.Ordinal);
        string buckets = points is [{ Bounds: [double first, .., double last] }, ..] ? $" {first}..{last}" : "";
        return $"{metric.Name} {metric.MetricType} {metric.Unit}{buckets}: {string.Join(' ', tags)}".TrimEnd();
    }

    private static List<(IReadOnlyDictionary<string, object?> Tags, double[] Bounds)> Points(Metric metric)
    {
        List<(IReadOnlyDictionary<string, object?> Tags, double[] Bounds)> points = [];
        foreach (ref readonly MetricPoint point in metric.GetMetricPoints())
        {
            Dictionary<string, object?> tags = [];
            foreach (KeyValuePair<string, object?> tag in point.Tags)
            {
                tags.Add(tag.Key, tag.Value);
            }

            List<double> bounds = [];
            if (metric.MetricType == MetricType.Histogram)
            {
                foreach (HistogramBucket bucket in point.GetHistogramBuckets())
                {
                    bounds.Add(bucket.ExplicitBound);
                }
            }

            points.Add((tags, [.. bounds.Where(double.IsFinite)]));
        }

        return points;
    }
}
