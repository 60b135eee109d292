namespace NodeGroups.Runtime;

/// <summary>Records the last ten minutes of a node's traffic for cluster reports. Sampling starts with the first read.
/// Thread-safe.</summary>
internal sealed class TrafficHistory(TimeProvider time, Func<NodeTotals> readTotals) : IDisposable
{
    private const int SpanLimit = 120;
    private static readonly TimeSpan s_sampleInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Queue<(long At, NodeTotals Totals)> _samples = new();
    private ITimer? _timer;
    private bool _isDisposed;

    /// <summary>Returns the traffic, the oldest first.</summary>
    public IReadOnlyList<TrafficSample> Read()
    {
        lock (_lock)
        {
            if (_timer is null && !_isDisposed)
            {
                Sample();
                _timer = time.CreateTimer(
                    static history => ((TrafficHistory)history!).Sample(), this, s_sampleInterval, s_sampleInterval);
            }

            return [.. _samples.Zip(_samples.Skip(1), Compare)];
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer?.Dispose();
        }
    }

    private void Sample()
    {
        NodeTotals totals = readTotals();
        lock (_lock)
        {
            if (_samples.Count > SpanLimit)
            {
                _samples.Dequeue();
            }

            _samples.Enqueue((time.GetTimestamp(), totals));
        }
    }

    private TrafficSample Compare((long At, NodeTotals Totals) start, (long At, NodeTotals Totals) end)
    {
        double seconds = Math.Max(0.001, time.GetElapsedTime(start.At, end.At).TotalSeconds);
        return new TrafficSample(
            time.GetElapsedTime(end.At),
            Rate(static totals => totals.CallsStarted - totals.LibraryCallsStarted
                + totals.CallsServed - totals.LibraryCallsServed),
            Rate(static totals => totals.RumorsDelivered),
            Rate(static totals => totals.BytesSent + totals.BytesReceived),
            Rate(static totals => totals.MessagesDropped + totals.RumorsDropped));

        double Rate(Func<NodeTotals, long> total) =>
            Math.Round((total(end.Totals) - total(start.Totals)) / seconds, 1);
    }
}
