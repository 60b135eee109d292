namespace NodeGroups.Protocol;

/// <summary>
/// Estimates the network's one-way latency from round trips, as a mean and an upper bound that few messages exceed.
/// </summary>
/// <remarks>
/// As for TCP's retransmission timer (RFC 6298), the mean and the mean deviation are moving averages with weights 1/8
/// and 1/4, and the bound is the mean plus four deviations. So on a busy machine, or with both near and distant peers,
/// the bound grows more than the mean. The one-way latency is half of a round trip. Only the protocol's state machine
/// writes; other threads may read a slightly stale value.
/// </remarks>
internal sealed class LatencyEstimate
{
    private const int MeanShare = 8;
    private const int DeviationShare = 4;
    private const int Deviations = 4;
    private static readonly long s_longest = TimeSpan.FromSeconds(2).Ticks;
    private long _roundTrip;
    private long _deviation;

    /// <summary>Creates an estimate without measurements.</summary>
    public LatencyEstimate()
    {
    }

    /// <summary>Creates an estimate with given values, as if they had been measured.</summary>
    /// <param name="roundTrip">The mean round trip.</param>
    /// <param name="deviation">The mean absolute deviation of round trips from it.</param>
    public LatencyEstimate(TimeSpan roundTrip, TimeSpan deviation) =>
        (_roundTrip, _deviation) = (Math.Max(1, roundTrip.Ticks), deviation.Ticks);

    /// <summary>Gets a value indicating whether a round trip was seen.</summary>
    public bool IsKnown => _roundTrip > 0;

    /// <summary>Gets the mean round trip; zero when it is not known.</summary>
    public TimeSpan RoundTrip => new(_roundTrip);

    /// <summary>Gets the mean one-way latency; zero when it is not known.</summary>
    public TimeSpan Mean => new(_roundTrip / 2);

    /// <summary>Gets the one-way time that few messages exceed: at most a second; zero when it is not known.</summary>
    public TimeSpan Bound => new(Math.Min(s_longest, _roundTrip + (Deviations * _deviation)) / 2);

    /// <summary>Records a round trip.</summary>
    public void Add(TimeSpan roundTrip)
    {
        long ticks = Math.Clamp(roundTrip.Ticks, 1, s_longest);
        if (_roundTrip == 0)
        {
            (_roundTrip, _deviation) = (ticks, ticks / 2);
            return;
        }

        // A single late reply says little about the latency, so its effect is capped. If more follow, the estimate
        // grows.
        ticks = Math.Min(ticks, Deviations * (_roundTrip + (Deviations * _deviation)));
        _deviation += (Math.Abs(ticks - _roundTrip) - _deviation) / DeviationShare;
        _roundTrip += (ticks - _roundTrip) / MeanShare;
    }
}
