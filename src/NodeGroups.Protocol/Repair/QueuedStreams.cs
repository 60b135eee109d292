using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The origins whose streams fill a link and still advance here. What is missing of them stands in a queue,
/// which the answer to a request would only lengthen.</summary>
/// <remarks>A stream shows that by its route, if its origin knows of the full link. Otherwise its copies arrive long after
/// other members have had them, as across a link between two sites. All groups share this table, because they share the
/// connections, and a single one may have too few rumors to notice.</remarks>
internal sealed class QueuedStreams
{
    /// <summary>How many times longer a time limit lasts while what it waits for is known to stand in queues.</summary>
    public const int Patience = 10;

    /// <summary>For how many stall times a rumor may be missing. A forwarder that trickles must not hold up its children
    /// for as long as its backlog lasts.</summary>
    private const double LongestQueue = 3.75;

    /// <summary>For how many of its usual intervals a stream may stand still. On a slow link, a single rumor needs longer
    /// than the shortest stall time.</summary>
    private const int StallIntervals = 4;

    /// <summary>The part of a lag that is remembered after the next arrival.</summary>
    private const double LagMemory = 0.9;

    /// <summary>After this time without an arrival, a stream has ended.</summary>
    private static readonly TimeSpan s_longestStall = TimeSpan.FromSeconds(4);

    private readonly Dictionary<NodeId, Progress> _streams = [];

    /// <summary>Gets for how long any stream may stand still: twice what its publisher lets queue.</summary>
    public static TimeSpan ShortestStall { get; } = TimeSpan.FromMilliseconds(400);

    /// <summary>Gets the lag below which the usual waits of repair suffice.</summary>
    private static TimeSpan ShortestLag => ShortestStall / 4;

    /// <summary>Records new rumors of a saturated stream, whose slices overtake each other.</summary>
    /// <param name="origin">Their origin.</param>
    /// <param name="isInOrder">Whether no earlier rumor is missing.</param>
    /// <param name="now">The time.</param>
    public void OnSlice(NodeId origin, bool isInOrder, MonotonicTime now)
    {
        Progress last = FindOrStart(origin, now);
        _streams[origin] = last with
        {
            ArrivedAt = now,
            AdvancedAt = isInOrder ? now : last.AdvancedAt,
            Interval = (0.75 * last.Interval) + (0.25 * (now - last.ArrivedAt)),
            Lag = TimeSpan.Zero,
        };
    }

    /// <summary>Records rumors whose route keeps their order.</summary>
    /// <param name="origin">Their origin.</param>
    /// <param name="lag">For how long this node has known of them.</param>
    /// <param name="now">The time.</param>
    public void OnOrdered(NodeId origin, TimeSpan lag, MonotonicTime now)
    {
        if (lag < ShortestLag && (_streams.Count == 0 || !_streams.ContainsKey(origin)))
        {
            return;
        }

        Progress last = FindOrStart(origin, now);
        lag = TimeSpan.Max(lag, LagMemory * last.Lag);
        if (lag >= ShortestLag)
        {
            _streams[origin] = last with { ArrivedAt = now, AdvancedAt = now, Lag = lag };
        }
    }

    /// <summary>Returns the earliest time at which to request a missing rumor of an origin.</summary>
    public MonotonicTime OverdueAt(NodeId origin, MonotonicTime missingSince) =>
        _streams.TryGetValue(origin, out Progress last)
            ? MonotonicTime.Min(last.AdvancedAt + last.StallTime, missingSince + (LongestQueue * last.StallTime))
            : missingSince;

    private Progress FindOrStart(NodeId origin, MonotonicTime now)
    {
        if (_streams.TryGetValue(origin, out Progress last) && now - last.ArrivedAt <= s_longestStall)
        {
            return last;
        }

        foreach ((NodeId other, Progress progress) in _streams)
        {
            if (now - progress.ArrivedAt > s_longestStall)
            {
                _streams.Remove(other);
            }
        }

        return new Progress(now, now, Interval: TimeSpan.Zero, Lag: TimeSpan.Zero);
    }

    /// <summary>How a stream arrives here.</summary>
    /// <param name="ArrivedAt">When its latest rumor arrived.</param>
    /// <param name="AdvancedAt">When one last arrived with no earlier one missing.</param>
    /// <param name="Interval">The usual time between the arrivals of slices.</param>
    /// <param name="Lag">How long after the first news of them its rumors arrive.</param>
    private readonly record struct Progress(MonotonicTime ArrivedAt, MonotonicTime AdvancedAt, TimeSpan Interval, TimeSpan Lag)
    {
        public TimeSpan StallTime =>
            TimeSpan.Max(ShortestStall, TimeSpan.Min(TimeSpan.Max(StallIntervals * Interval, 2 * Lag), s_longestStall));
    }
}
