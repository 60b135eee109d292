using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>Reads the traffic of one node from its metrics.</summary>
internal sealed class SenderMetrics : IDisposable
{
    private const string Copies = "nodegroups.signalr.sent";
    private const string Bytes = "nodegroups.network.io";

    private readonly MeterListener _listener = new();

    /// <summary>The copies, and the bytes by their direction.</summary>
    private readonly ConcurrentDictionary<string, long> _totals = [];
    private readonly string _node;

    public SenderMetrics(string node)
    {
        _node = node;
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name is Copies or Bytes)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>(Record);
        _listener.Start();
    }

    public (long Copies, long BytesOut, long BytesIn) Read()
    {
        _listener.RecordObservableInstruments();
        return (_totals.GetValueOrDefault(Copies), _totals.GetValueOrDefault("transmit"),
            _totals.GetValueOrDefault("receive"));
    }

    public void Dispose() => _listener.Dispose();

    private void Record(Instrument instrument, long value, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? _)
    {
        string key = instrument.Name;
        bool isMeant = false;
        foreach ((string name, object? tag) in tags)
        {
            isMeant |= name == NodeGroupsTelemetry.NodeTag && _node.Equals(tag);
            key = name == "network.io.direction" ? (string)tag! : key;
        }

        if (isMeant)
        {
            _totals.AddOrUpdate(key, value, (_, total) => instrument.IsObservable ? value : total + value);
        }
    }
}
