namespace NodeGroups.Protocol;

/// <summary>
/// A congestion window that limits the bytes in flight, based on the delay of replies. It doubles per round trip while
/// replies are fast, and halves while their delay indicates a queue.
/// </summary>
internal sealed class DelayBasedWindow(int smallest, int first, int largest)
{
    /// <summary>
    /// After this many consecutive late replies at the smallest window, the route itself is assumed to have become
    /// longer.
    /// </summary>
    private const int LateRepliesLimit = 8;

    /// <summary>A longer delay is caused by a slow link, not by distance.</summary>
    private static readonly TimeSpan s_longestRoundTrip = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// The tolerated queueing delay. It is short because the window can double again before a late reply arrives, and
    /// membership probes wait in the same queues.
    /// </summary>
    private static readonly TimeSpan s_toleratedDelay = TimeSpan.FromMilliseconds(100);

    private int _lateReplies;

    public int Bytes { get; private set; } = first;

    /// <summary>Gets the queueing delay above which the window shrinks. It may be shorter than the default.</summary>
    public TimeSpan ToleratedDelay { get; init; } = s_toleratedDelay;

    /// <summary>
    /// Gets the delay without queueing, which is the shortest delay on the current route; null before the first reply.
    /// </summary>
    public TimeSpan? RoundTrip { get; private set; }

    /// <summary>
    /// Records a reply. <paramref name="excused"/> is the part of its delay that may have been spent outside the link.
    /// </summary>
    public void OnReply(int bytes, TimeSpan delay, TimeSpan excused = default)
    {
        RoundTrip = TimeSpan.Min(delay, RoundTrip ?? delay);
        bool isLate = delay > RoundTrip + s_toleratedDelay + excused;
        bool isQueued = delay > RoundTrip + ToleratedDelay + excused;
        _lateReplies = isLate && Bytes == smallest && delay <= s_longestRoundTrip ? _lateReplies + 1 : 0;
        if (_lateReplies >= LateRepliesLimit)
        {
            RoundTrip = delay;
        }

        Bytes = Math.Clamp(isQueued ? Bytes - (bytes / 2) : Bytes + bytes, smallest, largest);
    }

    /// <summary>Returns to the smallest window.</summary>
    public void Shrink() => Bytes = smallest;
}
