namespace NodeGroups.Runtime;

/// <summary>Remembers the tag values that one node's gauges have reported, so that a series that has ended reports 0.
/// OpenTelemetry before 1.15.1 keeps exporting the last value of a series that is no longer reported.
/// Thread-safe.</summary>
internal sealed class GaugeHistory
{
    /// <summary>The most ended series that a gauge keeps. Members can get new names with each deployment.</summary>
    private const int EndedLimit = 64;

    private readonly Lock _lock = new();

    /// <summary>The tag values of each gauge, with the most recently ended series before the older ones.</summary>
    private readonly Dictionary<string, string[]> _reported = [];

    /// <summary>Records a gauge's current series, and returns them with a count of 0 for each ended series.</summary>
    /// <remarks>A series reports 0 at least once, and then for as long as the limit allows, because each exporter reads
    /// the gauge itself.</remarks>
    public (string Value, long Count)[] Record(string gauge, IEnumerable<(string Value, long Count)> counts)
    {
        (string Value, long Count)[] current = [.. counts];
        string[] values = Array.ConvertAll(current, static series => series.Value);
        lock (_lock)
        {
            string[] ended = [.. _reported.GetValueOrDefault(gauge, []).Except(values, StringComparer.Ordinal)];
            _reported[gauge] = [.. values, .. ended.Take(EndedLimit)];
            return [.. current, .. ended.Select(static value => (value, 0L))];
        }
    }
}
