namespace NodeGroups.Protocol;

/// <summary>
/// The interval at which a blocked publisher polls for capacity, because no event signals that capacity is free.
/// </summary>
internal static class Polling
{
    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(1);

    public static TimeSpan LongestPause { get; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Returns the next interval, which grows with the wait so far. A long wait indicates a slow link, whose queues
    /// stay filled even during a long interval.
    /// </summary>
    public static TimeSpan PauseAfter(TimeSpan wait) => TimeSpan.Max(s_shortestPause, TimeSpan.Min(wait / 4, LongestPause));
}
