namespace NodeGroups.Protocol;

/// <summary>
/// The interval at which a blocked publisher polls for capacity, because no event signals that capacity is free.
/// </summary>
internal static class PollInterval
{
    private static readonly TimeSpan s_shortestInterval = TimeSpan.FromMilliseconds(1);

    public static TimeSpan LongestInterval { get; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Returns the next interval, which grows with the wait so far. A long wait indicates a slow link, whose queues
    /// stay filled even during a long interval.
    /// </summary>
    public static TimeSpan IntervalAfter(TimeSpan wait) => TimeSpan.Max(s_shortestInterval, TimeSpan.Min(wait / 4, LongestInterval));
}
