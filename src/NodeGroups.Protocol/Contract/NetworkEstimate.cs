namespace NodeGroups.Protocol;

/// <summary>Estimates the loss and latency of the network from this node's probes.</summary>
/// <remarks>
/// <para>Let m be the share of probes that the target answered only through another member. With a loss of p, probe and
/// answer both arrive with probability (1 − p)², so p = 1 − √(1 − m). A probe without any answer says nothing about the
/// network and is not counted.</para>
/// <para>The averages cover about 64 probes for the loss and 8 for the latency. Only the protocol's state machine
/// writes; other threads may read a slightly old value.</para>
/// </remarks>
internal sealed class NetworkEstimate
{
    private const double LossWeight = 1.0 / 64;
    private static readonly double[] s_classes = [0, 0.01, 0.02, 0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 0.4, 0.5];
    private double _missed;

    /// <summary>Gets the fraction of messages lost, rounded to one of a few values so that gossip plans rarely
    /// change.</summary>
    public double Loss { get; private set; }

    /// <summary>Gets the latency of messages.</summary>
    public LatencyEstimate Latency { get; } = new();

    /// <summary>Gets the evidence of a saturated link from the transfer of large messages.</summary>
    public ChunkDelayDetector LateChunks { get; } = new();

    /// <summary>Gets the mean round trip; zero if unknown.</summary>
    public TimeSpan RoundTrip => Latency.RoundTrip;

    /// <summary>Records that a target has answered a probe itself.</summary>
    public void RecordAnswer(TimeSpan roundTrip)
    {
        Latency.Add(roundTrip);
        Record(0);
    }

    /// <summary>Records that a target has answered only through a helper.</summary>
    public void RecordMissed() => Record(1);

    /// <summary>Undoes <see cref="RecordMissed"/>, because the direct answer was only delayed in a queue. Counting it
    /// as lost would make gossip send more copies, and lengthen that queue.</summary>
    public void RecordLate() => SetMissed(Math.Max(0, _missed - LossWeight));

    private void Record(double missed) => SetMissed(_missed + ((missed - _missed) * LossWeight));

    private void SetMissed(double share)
    {
        _missed = share;
        double loss = 1 - Math.Sqrt(1 - _missed);
        double nearest = s_classes.MinBy(one => Math.Abs(one - loss));

        // Hysteresis: the value changes only when the estimate is clearly closer to another value.
        if (Math.Abs(nearest - loss) < 0.75 * Math.Abs(Loss - loss))
        {
            Loss = nearest;
        }
    }
}
