using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Checks periodically whether a stream of rumors that <see cref="SaturationDetector"/> has moved to two trees
/// (lanes), and that never waits there for acknowledgements, could return to its usual route.</summary>
/// <remarks>
/// <para>A stream stays on its lanes while it is too fast for the measured rate of its usual route. That rate is not
/// measured again on the lanes. If pauses of the members made it too low, the stream would stay there forever.</para>
/// <para>So a probe sends a short series of rumors on the usual route, as a separately acknowledged batch (a packet
/// train). If the measured rate is right, the series builds a queue. If the acknowledgements show no queue, the rate is
/// discarded.</para>
/// <para>A probe delays a stream that really needs its lanes, so the interval doubles after each probe. Amounts are
/// bytes.</para>
/// </remarks>
/// <param name="start">When the stream moved to its lanes.</param>
/// <param name="firstInterval">The time without a wait after which the first probe is sent.</param>
internal sealed class UsualRouteProbe(MonotonicTime start, TimeSpan firstInterval)
{
    /// <summary>How long a probe occupies the usual route if the measured rate is right.</summary>
    private const double ProbeSeconds = 0.025;

    /// <summary>The part of that time by which the acknowledgements may exceed a round trip.</summary>
    private const double AllowedDelay = 0.125;

    /// <summary>A stream stays saturated down to half of the measured rate. If a probe was published more slowly, the
    /// stream has paused, and its queue may have drained.</summary>
    private const double SlowestRateFraction = 0.5;

    private static readonly TimeSpan s_longestInterval = TimeSpan.FromSeconds(80);

    private TimeSpan _interval = firstInterval;
    private MonotonicTime _due = start + firstInterval;

    /// <summary>When the first rumor of the running probe was published; null before that.</summary>
    private MonotonicTime? _startedAt;
    private double _sent;

    /// <summary>The total bytes published at the end of the last probe; null if that probe was too slow to
    /// count.</summary>
    private double? _end;
    private TimeSpan _allowedDelay;

    /// <summary>Gets a value indicating whether the next rumor belongs to a probe.</summary>
    public bool IsSending { get; private set; }

    /// <summary>Postpones the next probe. A publisher that has to wait needs the faster route.</summary>
    public void Postpone(MonotonicTime now)
    {
        _due = now + _interval;
        IsSending = false;
    }

    /// <summary>Counts a rumor, and starts a probe if one is due.</summary>
    /// <param name="amount">The size of the rumor.</param>
    /// <param name="total">The total bytes published.</param>
    /// <param name="usualRate">The bytes per second that the usual route carried.</param>
    /// <param name="now">The time.</param>
    /// <returns>Whether the rumor ends a probe, and so has to end its step.</returns>
    public bool OnPublished(double amount, double total, double usualRate, MonotonicTime now)
    {
        if (!IsSending)
        {
            StartIfDue(now);
            return false;
        }

        _startedAt ??= now;
        _sent += amount;
        if (_sent + amount <= ProbeSeconds * usualRate)
        {
            return false;
        }

        TimeSpan expected = TimeSpan.FromSeconds(_sent / usualRate);
        _end = now - _startedAt <= expected / SlowestRateFraction ? total : null;
        _allowedDelay = AllowedDelay * expected;
        IsSending = false;
        return true;
    }

    /// <summary>Returns whether a step is a valid probe.</summary>
    /// <param name="end">The total bytes published at the end of the step.</param>
    public bool IsProbe(double end) => end == _end;

    /// <summary>Returns whether the probe's acknowledgements show that the usual route has spare capacity.</summary>
    /// <param name="delay">The time beyond a round trip in which half of the members have acknowledged it.</param>
    public bool ShowsSpareCapacity(TimeSpan delay) => delay <= _allowedDelay;

    private void StartIfDue(MonotonicTime now)
    {
        if (now >= _due)
        {
            _interval = TimeSpan.Min(2 * _interval, s_longestInterval);
            _due = now + _interval;
            _startedAt = null;
            _sent = 0;
            IsSending = true;
        }
    }
}
