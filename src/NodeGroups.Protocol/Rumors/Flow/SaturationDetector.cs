using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Detects that this node's stream of rumors exceeds the bandwidth of its usual route, such as a broadcast.
/// The stream is then <em>saturated</em>, and is divided into batches (slices) that alternate between two trees
/// (lanes), or between the relays of each zone.</summary>
/// <remarks>
/// <para>Saturation starts when the send window is full and acknowledgements are late. A full window alone proves
/// nothing, because every burst fills it. The new route removes these symptoms, although it is still needed. So
/// saturation lasts while the publisher has to wait, or publishes at least half as fast as the usual route could
/// carry.</para>
/// <para>After a short pause, reaching that rate is enough to saturate the stream again. Its window has grown on the
/// new route, and would block the usual route for seconds.</para>
/// <para>The measured rate of the usual route can be too low: after a member has stalled, it is merely the stream's own
/// rate. So the rate is used only once that route has been late twice, and a <see cref="UsualRouteProbe"/> checks it.
/// Amounts are bytes.</para>
/// </remarks>
internal sealed class SaturationDetector
{
    /// <summary>A member forwards only whole frames, so each level of a tree needs its own slices in flight.</summary>
    private const int SlicesPerWindow = 32;

    private static readonly TimeSpan s_saturationDuration = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_probeInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_rateRetention = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_longestBacklog = TimeSpan.FromMilliseconds(200);

    private MonotonicTime _until = MonotonicTime.Zero;
    private LaneProbe? _laneProbe;
    private UsualRouteProbe? _routeProbe;
    private double _usualRate;
    private bool _hasWaited;

    /// <summary>When the saturation started, and the total bytes published by then.</summary>
    private (MonotonicTime At, double Total) _start;

    /// <summary>When the usual route would have sent all published bytes, at half of its measured rate.</summary>
    private MonotonicTime _drainedAt = MonotonicTime.Zero;
    private double _inSlice;
    private uint _slice;

    /// <summary>Returns the next rumor's slice; null if it is to take the usual route.</summary>
    public StreamSlice? FindSlice(MonotonicTime now) =>
        now >= _until || _routeProbe!.IsSending ? null : _laneProbe!.Lanes switch
        {
            Lanes.Both => new StreamSlice(_slice, Lane: (int)(_slice % 2)),
            Lanes.First => new StreamSlice(_slice, Lane: 0),
            Lanes.Second => new StreamSlice(_slice, Lane: 1),
            _ => null,
        };

    /// <summary>Records that the publisher waits for acknowledgements.</summary>
    public void OnWindowFull(MonotonicTime now)
    {
        _hasWaited = true;
        _routeProbe?.Postpone(now);
        if (now < _until)
        {
            _until = now + s_saturationDuration;
        }
    }

    /// <summary>Records that half of the members have acknowledged a step.</summary>
    /// <param name="lateRate">The bytes per second that the route carried; null unless the acknowledgements were
    /// late.</param>
    /// <param name="stepEnd">The total bytes published at the end of the step.</param>
    /// <param name="acked">The bytes that even the slowest member has acknowledged.</param>
    /// <param name="total">The total bytes published.</param>
    /// <param name="now">The time.</param>
    public void OnAcked(double? lateRate, double stepEnd, double acked, double total, MonotonicTime now)
    {
        if (now < _until)
        {
            // After a stall, members acknowledge their whole backlog at once. Only a full link is still working off its
            // queue, and returning to it would block the stream for seconds.
            bool isStillDraining = stepEnd <= _start.Total && now - _start.At >= MemberWindow.QueueDelay;
            if (isStillDraining && lateRate is { } drained && double.IsInfinity(_usualRate))
            {
                // The link may be narrow only briefly, so the probe comes when the saturation would have ended.
                _usualRate = drained;
                _routeProbe = new UsualRouteProbe(now, s_saturationDuration);
            }

            _laneProbe!.OnAcked(acked, total, _hasWaited, now);
        }
        else if (_hasWaited && lateRate is { } rate)
        {
            // One late step may be due to a pause. So the first saturation ends as soon as the stream stops waiting. A
            // link that is really full causes a second saturation.
            _until = now + s_saturationDuration;
            _start = (now, total);
            _usualRate = _laneProbe is null ? double.PositiveInfinity : rate;
            _routeProbe = _laneProbe is null ? new UsualRouteProbe(now, s_probeInterval) : _routeProbe;
            _laneProbe = new LaneProbe(rate, total);
        }

        _hasWaited = false;
    }

    /// <summary>Counts a rumor for the probe of the usual route.</summary>
    /// <returns>Whether the rumor has to end its step.</returns>
    public bool AdvanceProbe(double amount, double total, MonotonicTime now) =>
        now < _until && double.IsFinite(_usualRate) && _routeProbe!.OnPublished(amount, total, _usualRate, now);

    /// <inheritdoc cref="UsualRouteProbe.IsProbe"/>
    public bool IsProbe(double end) => _routeProbe?.IsProbe(end) == true;

    /// <summary>Discards the measured rate of the usual route if a probe shows spare capacity.</summary>
    /// <param name="delay">The time beyond a round trip in which half of the members have acknowledged it.</param>
    public void OnProbeAcked(TimeSpan delay)
    {
        if (_routeProbe!.ShowsSpareCapacity(delay))
        {
            _usualRate = double.PositiveInfinity;
        }
    }

    /// <summary>Tries both lanes again, because a member that may have slowed them has stopped forwarding.</summary>
    /// <param name="total">The total bytes published.</param>
    public void OnForwardersChanged(double total) => _laneProbe?.Restart(total);

    public void OnPublished(double amount, double window, MonotonicTime now)
    {
        _laneProbe = now < _until + s_rateRetention ? _laneProbe : null;
        if (_laneProbe is null)
        {
            return;
        }

        if (_drainedAt > now + s_longestBacklog)
        {
            if (now >= _until)
            {
                _laneProbe.OnPaused();
            }

            _drainedAt = now + s_longestBacklog;
            _until = now + s_saturationDuration;
        }

        _drainedAt = MonotonicTime.Max(_drainedAt, now) + TimeSpan.FromSeconds(2 * amount / _usualRate);
        _inSlice += amount;
        if (_inSlice >= window / SlicesPerWindow)
        {
            _inSlice = 0;
            _slice++;
        }
    }

    /// <summary>Ends the stream.</summary>
    public void Clear() => _until = MonotonicTime.Zero;
}
