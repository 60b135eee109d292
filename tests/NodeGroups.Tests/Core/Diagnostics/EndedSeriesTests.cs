using System.Diagnostics.Metrics;
using NodeGroups.Values;

namespace NodeGroups.Tests.Diagnostics;

/// <summary>A gauge reports 0 for a series that has ended, because some exporters repeat its last value.</summary>
[NonParallelizable]
internal sealed class EndedSeriesTests
{
    private static readonly ValueMap<int> s_prices = ValueMap.Create<int>("prices");

    [Test]
    public async Task Every_gauge_should_keep_its_series_after_a_member_and_a_value_are_gone()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("ended-series");
        Node leaving = await cluster.StartAsync("leaving");
        await node.All.WaitForMembersAsync(2, cluster.Token);
        ISharedValues<int> prices = await SetPriceAsync(node, "shop", cluster.Token);
        Dictionary<string, long> before = Measure(node);

        await prices.RemoveAsync("tea", cluster.Token);
        await leaving.DisposeAsync();
        await node.All.WaitForViewAsync(view => view.Members.Count == 1, cluster.Token);

        string[] ended =
        [
            before.Keys.Single(series => series.StartsWith(NodeGroupsTelemetry.MembersKeys, StringComparison.Ordinal)),
            $"{NodeGroupsTelemetry.ValuesEntries} shop",
            $"{NodeGroupsTelemetry.ValuesBytes} shop",
        ];
        Assert.That(ended.Select(series => before[series]), Is.All.Positive);

        // Each exporter reads the gauges itself, so the second must also see the zeros.
        foreach (Dictionary<string, long> after in (Dictionary<string, long>[])[Measure(node), Measure(node)])
        {
            Assert.That(after.Keys, Is.SupersetOf(before.Keys));
            Assert.That(ended.Select(series => after[series]), Is.All.Zero);
        }

        await prices.SetAsync("tea", 3, cluster.Token);
        Assert.That(Measure(node)[ended[1]], Is.EqualTo(1));
    }

    [Test]
    public async Task Many_series_should_each_report_zero_before_most_are_forgotten()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("ended-series");
        List<ISharedValues<int>> groups = [];
        for (int i = 0; i < 80; i++)
        {
            groups.Add(await SetPriceAsync(node, $"shop{i}", cluster.Token));
        }

        Measure(node);
        foreach (ISharedValues<int> prices in groups)
        {
            await prices.RemoveAsync("tea", cluster.Token);
        }

        Assert.That(MeasureShops(), Has.Exactly(80).Items.And.All.Zero);
        Assert.That(MeasureShops(), Has.Exactly(64).Items.And.All.Zero);

        long[] MeasureShops() =>
        [
            .. Measure(node)
                .Where(series => series.Key.Contains("entries shop", StringComparison.Ordinal))
                .Select(series => series.Value),
        ];
    }

    private static async Task<ISharedValues<int>> SetPriceAsync(Node node, string group, CancellationToken token)
    {
        IGroup shop = await node.JoinAsync(group, cancellationToken: token);
        ISharedValues<int> prices = await shop.GetValuesAsync(s_prices, token);
        await prices.SetAsync("tea", 3, token);
        return prices;
    }

    /// <summary>Reads a node's gauges that have a tag of their own, and throws if a series appears twice.</summary>
    private static Dictionary<string, long> Measure(Node node)
    {
        List<KeyValuePair<string, long>> series = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument is ObservableGauge<long> { Meter.Name: NodeGroupsTelemetry.SourceName })
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            if (tags is [{ Value: string name }, { Value: string tag }] && name == node.Name)
            {
                series.Add(new($"{instrument.Name} {tag}", value));
            }
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return new(series);
    }
}
