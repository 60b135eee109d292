using System.Diagnostics.Metrics;

namespace NodeGroups.Testing.Tests;

public sealed class OwnerMetricTests
{
    [Test]
    public Task Gauge_should_count_the_keys_whose_work_runs() => TestCluster.RunAsync(seed: 1, static async cluster =>
    {
        Crew crew = new(cluster);
        TestHost[] hosts = await crew.StartManyAsync(2);
        await crew.StartAsync("w3");
        await cluster.DelayAsync(Seconds(1));
        List<string> measured = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name == NodeGroupsTelemetry.OwnersKeys)
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => measured.Add($"{tags[0].Value} {value}"));
        listener.Start();
        listener.RecordObservableInstruments();

        Assert.That(
            measured, Is.EquivalentTo(hosts.Select(host => $"{host} {crew.KeysOf(host).Length}").Append("w3 0")));
    });
}
