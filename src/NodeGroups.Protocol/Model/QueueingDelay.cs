namespace NodeGroups.Gossip;

/// <summary>
/// Computes the extra time to wait for a missing rumor while many rumors are missing. They are then probably in queues,
/// which more requests would only lengthen.
/// </summary>
internal static class QueueingDelay
{
    private const int Few = 64;
    private const long TicksForEach = 250 * TimeSpan.TicksPerMicrosecond;

    /// <summary>Gets the extra time: 0.25 ms for each awaited rumor beyond 64, and at most a second.</summary>
    public static TimeSpan Of(int awaited) =>
        new(Math.Clamp((awaited - Few) * TicksForEach, 0, TimeSpan.TicksPerSecond));
}
