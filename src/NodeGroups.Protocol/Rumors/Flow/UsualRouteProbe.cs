using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Checks now and then whether a saturated stream that never waits could return to its usual route.</summary>
/// <remarks>
/// The rate of the usual route is measured only while the stream takes that route. If two pauses of the members make
/// the rate seem low, the stream would stay on its lanes for good. So it sends a short series of rumors on the usual
/// route, as a step of its own. The route has room if that step is acknowledged as fast as the step before.
/// <para>A probe delays a stream that really needs its lanes, so the interval doubles after each probe (exponential
/// backoff). Amounts are bytes.</para>
/// </remarks>
internal sealed class UsualRouteProbe(MonotonicTime start)
{
    /// <summary>How long a probe occupies the usual route if the measured rate is right.</summary>
    private const double ProbeSeconds = 0.025;

    private static readonly TimeSpan s_firstInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_longestInterval = TimeSpan.FromSeconds(80);

    private TimeSpan _interval = s_firstInterval;
    private MonotonicTime _due = start + s_firstInterval;
    private double _remaining;

    /// <summary>How much had been published at the end of the probe; null unless its receipts are awaited.</summary>
    private double? _end;

    /// <summary>The time in which the last step on the lanes was acknowledged.</summary>
    private TimeSpan _laneTime;

    /// <summary>Gets a value indicating whether the next rumor belongs to a probe.</summary>
    public bool IsSending => _remaining > 0;

    /// <summary>Postpones the next probe. A publisher that has to wait needs the faster route.</summary>
    public void Postpone(MonotonicTime now)
    {
        _due = now + _interval;
        _remaining = 0;
    }

    /// <summary>Counts a rumor, and starts a probe if one is due.</summary>
    /// <param name="amount">The size of the rumor.</param>
    /// <param name="total">How much has been published in all.</param>
    /// <param name="usualRate">What the usual route has carried per second.</param>
    /// <param name="now">The time.</param>
    /// <returns>Whether the rumor ends a probe, and so has to end its step.</returns>
    public bool OnPublished(double amount, double total, double usualRate, MonotonicTime now)
    {
        if (IsSending)
        {
            _remaining -= amount;
            _end = IsSending ? null : total;
            return !IsSending;
        }

        if (now >= _due)
        {
            _interval = TimeSpan.Min(2 * _interval, s_longestInterval);
            _due = now + _interval;
            _remaining = ProbeSeconds * usualRate;
        }

        return false;
    }

    /// <summary>Records that half of the members have acknowledged a step.</summary>
    /// <param name="end">How much had been published at the end of the step.</param>
    /// <param name="time">The time since then.</param>
    /// <returns>Whether the step shows that the usual route has room.</returns>
    public bool OnStepPassed(double end, TimeSpan time)
    {
        if (end >= _end)
        {
            bool hasRoom = end == _end && time <= _laneTime;
            _end = null;
            return hasRoom;
        }

        if (_end is null && !IsSending)
        {
            _laneTime = time;
        }

        return false;
    }
}
