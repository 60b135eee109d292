using System.Diagnostics.Metrics;

namespace NodeGroups.Tests.Diagnostics;

[NonParallelizable]
internal sealed class MemberGaugeTests
{
    [Test]
    public async Task Gauge_should_count_a_failed_member_until_it_is_replaced_and_none_that_left()
    {
        await using MemoryCluster cluster = new();
        Node observer = await cluster.StartAsync("gauge-observer");
        Node failing = await cluster.StartAsync("failing");
        Node leaving = await cluster.StartAsync("leaving");
        await observer.All.WaitForMembersAsync(3, cluster.Token);

        await leaving.DisposeAsync();
        failing.Abort();
        await observer.All.WaitForViewAsync(view => view.Members.Count == 1, cluster.Token);
        ClusterStatus status = await observer.GetClusterStatusAsync(cluster.Token);
        Assert.That(Measure(observer), Is.EqualTo("alive=1 suspect=0 failed=1"));
        Assert.That(status.FailedCount, Is.EqualTo(1));

        await cluster.StartAsync("failing");
        await observer.All.WaitForMembersAsync(2, cluster.Token);
        Assert.That(Measure(observer), Does.EndWith("failed=0"));
    }

    private static string Measure(Node node)
    {
        List<string> counts = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == NodeGroupsTelemetry.Members)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, count, tags, _) =>
        {
            Dictionary<string, object?> named = new(tags.ToArray());
            if (node.Name.Equals(named["nodegroups.node"]))
            {
                counts.Add($"{named[NodeGroupsTelemetry.StatusTag]}={count}");
            }
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return string.Join(' ', counts);
    }
}
