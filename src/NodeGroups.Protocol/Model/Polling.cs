namespace NodeGroups.Protocol;

/// <summary>The pace at which a publisher looks for room, of which no event tells.</summary>
internal static class Polling
{
    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(1);

    public static TimeSpan LongestPause { get; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns the next pause. A long wait shows a slow link, whose queues outlast a long pause.</summary>
    public static TimeSpan PauseAfter(TimeSpan wait) => TimeSpan.Max(s_shortestPause, TimeSpan.Min(wait / 4, LongestPause));
}
