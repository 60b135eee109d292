using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The origins whose streams fill the links and still advance here. What is missing of them stands in a queue,
/// which the answer to a request would only lengthen.</summary>
internal sealed class QueuedStreams
{
    /// <summary>For how many stall times a rumor may be missing. A forwarder that trickles must not hold up its children
    /// for as long as its backlog lasts.</summary>
    private const double LongestQueue = 3.75;

    /// <summary>For how many of its usual intervals a stream may stand still. On a slow link, a single rumor needs longer
    /// than the shortest stall time.</summary>
    private const int StallIntervals = 4;

    private static readonly TimeSpan s_longestStall = TimeSpan.FromSeconds(2);

    /// <summary>After this time without an arrival, a rumor starts a new stream, although it has overtaken
    /// others.</summary>
    private static readonly TimeSpan s_memory = TimeSpan.FromSeconds(5);

    private readonly Dictionary<NodeId, Progress> _streams = [];

    /// <summary>Gets for how long any stream may stand still: twice what its publisher lets queue.</summary>
    public static TimeSpan ShortestStall { get; } = TimeSpan.FromMilliseconds(400);

    /// <summary>Records rumors of such a stream that have arrived without a request.</summary>
    /// <param name="origin">Their origin.</param>
    /// <param name="isInOrder">Whether no earlier rumor is missing.</param>
    /// <param name="now">The time.</param>
    public void OnArrived(NodeId origin, bool isInOrder, MonotonicTime now)
    {
        if (!_streams.TryGetValue(origin, out Progress last) || now - last.ArrivedAt > s_memory)
        {
            ForgetOld(now);
            _streams[origin] = new Progress(now, now, Interval: TimeSpan.Zero);
            return;
        }

        TimeSpan interval = (0.75 * last.Interval) + (0.25 * (now - last.ArrivedAt));
        _streams[origin] = new Progress(now, isInOrder ? now : last.AdvancedAt, interval);
    }

    /// <summary>Returns the earliest time at which to request a missing rumor of an origin.</summary>
    public MonotonicTime OverdueAt(NodeId origin, MonotonicTime missingSince) =>
        _streams.TryGetValue(origin, out Progress last)
            ? MonotonicTime.Min(last.AdvancedAt + last.StallTime, missingSince + (LongestQueue * last.StallTime))
            : missingSince;

    private void ForgetOld(MonotonicTime now)
    {
        foreach ((NodeId origin, Progress last) in _streams)
        {
            if (now - last.ArrivedAt > s_memory)
            {
                _streams.Remove(origin);
            }
        }
    }

    /// <summary>How a stream arrives here.</summary>
    /// <param name="ArrivedAt">When its latest rumor arrived.</param>
    /// <param name="AdvancedAt">When one last arrived with no earlier one missing.</param>
    /// <param name="Interval">The usual time between arrivals.</param>
    private readonly record struct Progress(MonotonicTime ArrivedAt, MonotonicTime AdvancedAt, TimeSpan Interval)
    {
        public TimeSpan StallTime => TimeSpan.Max(ShortestStall, TimeSpan.Min(StallIntervals * Interval, s_longestStall));
    }
}
