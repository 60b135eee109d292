namespace NodeGroups.Gossip;

/// <summary>How much longer to wait for a rumor while many are awaited. They stand in queues then, which further
/// requests would only lengthen.</summary>
internal static class QueueTime
{
    private const int Few = 64;
    private const long TicksForEach = 250 * TimeSpan.TicksPerMicrosecond;

    /// <summary>Gets the time for a number of awaited rumors; at most a second.</summary>
    public static TimeSpan Of(int awaited) =>
        new(Math.Clamp((awaited - Few) * TicksForEach, 0, TimeSpan.TicksPerSecond));
}
