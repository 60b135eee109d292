namespace NodeGroups.Protocol.Membership;

/// <summary>Limits the rate of messages with member updates. A few updates are sent quickly, and a steady stream less
/// often, so that many updates share a message.</summary>
/// <remarks>
/// A token bucket, computed as the time at which it would be full again (the generic cell rate algorithm of ITU-T
/// I.371). A single change needs fewer messages than the bucket holds, so the bucket does not delay it after a quiet
/// period.
/// </remarks>
internal sealed class UpdateThrottle(TimeSpan interval)
{
    /// <summary>The number of messages that may follow each other after a pause.</summary>
    public const int Burst = 8;

    /// <summary>The number of intervals between two messages while changes continue.</summary>
    public const int SustainedIntervals = 5;

    private readonly TimeSpan _sustained = interval * SustainedIntervals;
    private MonotonicTime _full = MonotonicTime.Zero;

    /// <summary>When the next message may be sent.</summary>
    public MonotonicTime Next { get; private set; } = MonotonicTime.Zero;

    /// <summary>Records that a message was sent.</summary>
    /// <param name="now">The present time.</param>
    /// <param name="localHealth">0 for a healthy node. The delays are multiplied by this value plus one.</param>
    public void OnSent(MonotonicTime now, int localHealth) =>
        Fill(now, _sustained * (1 + localHealth), interval * (1 + localHealth));

    /// <summary>Records a message that its receiver is waiting for. The next message may follow at once if the bucket
    /// has tokens left.</summary>
    public void OnAwaitedSent(MonotonicTime now) => Fill(now, _sustained, TimeSpan.Zero);

    private void Fill(MonotonicTime now, TimeSpan cost, TimeSpan pause)
    {
        _full = MonotonicTime.Max(_full, now) + cost;
        TimeSpan excess = _full - now - (_sustained * Burst);
        Next = now + (excess > pause ? excess : pause);
    }
}
