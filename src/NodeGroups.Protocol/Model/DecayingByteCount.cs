namespace NodeGroups.Protocol;

/// <summary>A byte count that decays exponentially with time, to measure recent traffic.</summary>
/// <param name="decayDuration">The time constant: the age at which a byte counts as 1/e, or about a third.</param>
internal struct DecayingByteCount(TimeSpan decayDuration)
{
    private TimeSpan _addedAt;

    /// <summary>Gets the sum as of the last <see cref="Add"/>.</summary>
    public double Sum { get; private set; }

    public readonly double SumAt(TimeSpan now) => Sum * Math.Exp(-Math.Max(0, (now - _addedAt) / decayDuration));

    public void Add(long bytes, TimeSpan now)
    {
        Sum = SumAt(now) + bytes;
        _addedAt = now;
    }
}
