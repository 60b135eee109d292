using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The lanes that this node's stream of rumors uses while it exceeds the bandwidth of its usual route, in the
/// order in which they are tried. A lane is one of two trees that carry the stream alternately.</summary>
internal enum Lanes
{
    Both,
    First,
    Second,

    /// <summary>The stream takes its usual route.</summary>
    None,
}

/// <summary>Measures whether the two trees (lanes) to which <see cref="SaturationDetector"/> has moved this node's
/// stream of rumors carry more than the stream's usual route did. If not, it tries each tree alone, and then returns to
/// the usual route.</summary>
/// <remarks>
/// One slow forwarder can make the lanes useless. Acknowledgements do not identify that member, because it delays all
/// members behind it, too. But it forwards in only one lane, so using the other lane alone avoids it. If CPU time is
/// the limit, no lane helps.
/// </remarks>
/// <param name="usualRate">The bytes per second that the usual route carried.</param>
/// <param name="published">The total bytes that the stream had published when it moved to the lanes.</param>
internal sealed class LaneProbe(double usualRate, double published)
{
    private const double LeastGain = 1.25;

    /// <summary>The window needs some round trips to grow into a better route.</summary>
    private const int StepsPerPeriod = 6;

    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_retryInterval = TimeSpan.FromSeconds(30);

    /// <summary>The bytes published up to the last change of lanes. They still drain from the former route.</summary>
    private double _changedAfter = published;
    private MonotonicTime _retryAt = MonotonicTime.Never;
    private (MonotonicTime At, double Confirmed)? _periodStart;
    private int _steps;
    private int _stepsWithWait;

    public Lanes Lanes { get; private set; }

    /// <summary>Records that half of the members have acknowledged a step, and evaluates the lanes at the end of a
    /// period.</summary>
    /// <param name="acked">The bytes that even the slowest member has acknowledged.</param>
    /// <param name="total">The total bytes published.</param>
    /// <param name="hasWaited">Whether the publisher has waited since the step before.</param>
    /// <param name="now">The time.</param>
    public void OnAcked(double acked, double total, bool hasWaited, MonotonicTime now)
    {
        if (acked <= _changedAfter)
        {
            return;
        }

        (MonotonicTime start, double before) = _periodStart ??= (now, acked);
        _steps++;
        _stepsWithWait += hasWaited ? 1 : 0;
        if (now - start < s_period || _steps < StepsPerPeriod)
        {
            return;
        }

        // A publisher that seldom waits has enough bandwidth.
        bool wantsMore = 2 * _stepsWithWait > _steps;
        bool isPoor = acked - before < LeastGain * usualRate * (now - start).TotalSeconds;
        _periodStart = (now, acked);
        _steps = _stepsWithWait = 0;
        if (wantsMore && isPoor && Lanes != Lanes.None)
        {
            Change(Lanes + 1, total, now + s_retryInterval);
        }
        else if (wantsMore && now >= _retryAt)
        {
            Restart(total);
        }
    }

    /// <summary>Returns to both lanes.</summary>
    public void Restart(double total) => Change(Lanes.Both, total, MonotonicTime.Never);

    /// <summary>Starts the period again, as a pause says nothing about the lanes.</summary>
    public void OnPaused() => _periodStart = null;

    private void Change(Lanes lanes, double total, MonotonicTime retryAt)
    {
        Lanes = lanes;
        _changedAfter = total;
        _retryAt = retryAt;
        _periodStart = null;
    }
}
