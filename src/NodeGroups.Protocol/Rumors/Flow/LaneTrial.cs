using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The lanes that a saturated stream takes, in the order in which it tries them.</summary>
internal enum Lanes
{
    Both,
    First,
    Second,

    /// <summary>It takes its usual route.</summary>
    None,
}

/// <summary>Leaves lanes that carry no more than the usual route did.</summary>
/// <remarks>A slow forwarder delays the receipts of all members behind it, so these do not show which one it is. But it
/// forwards in only one lane. And where processors are the limit, no lane helps.</remarks>
/// <param name="usualRate">What the usual route has carried in a second.</param>
/// <param name="published">How much has been published before the trial.</param>
internal sealed class LaneTrial(double usualRate, double published)
{
    private const double LeastGain = 1.25;

    /// <summary>The window needs some round trips to grow into a better route.</summary>
    private const int StepsPerPeriod = 6;

    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_retryInterval = TimeSpan.FromSeconds(30);

    /// <summary>How much had been published at the last change. That still drains from the former route.</summary>
    private double _changedAfter = published;
    private MonotonicTime _retryAt = MonotonicTime.Never;
    private (MonotonicTime At, double Confirmed)? _periodStart;
    private int _steps;
    private int _stepsWithWait;

    public Lanes Lanes { get; private set; }

    /// <summary>Judges the lanes if a period is over, as half of the members have confirmed a step.</summary>
    /// <param name="confirmed">How much even the slowest member has confirmed.</param>
    /// <param name="total">How much has been published in all.</param>
    /// <param name="hasWaited">Whether the publisher has waited since the step before.</param>
    /// <param name="now">The time.</param>
    public void OnConfirmed(double confirmed, double total, bool hasWaited, MonotonicTime now)
    {
        if (confirmed <= _changedAfter)
        {
            return;
        }

        (MonotonicTime start, double before) = _periodStart ??= (now, confirmed);
        _steps++;
        _stepsWithWait += hasWaited ? 1 : 0;
        if (now - start < s_period || _steps < StepsPerPeriod)
        {
            return;
        }

        // A publisher that seldom waits has all that it needs.
        bool wantsMore = 2 * _stepsWithWait > _steps;
        bool isPoor = confirmed - before < LeastGain * usualRate * (now - start).TotalSeconds;
        _periodStart = (now, confirmed);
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
