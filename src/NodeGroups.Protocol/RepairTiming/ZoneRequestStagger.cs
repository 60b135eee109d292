namespace NodeGroups.Gossip;

/// <summary>Staggers the requests that the members of one zone send to another zone for a missing rumor. If the link
/// between the zones delays a rumor, all of them miss it, but one copy is enough.</summary>
internal static class ZoneRequestStagger
{
    /// <summary>Half of 1 Mbit/s, as a copy shares the link with the stream.</summary>
    private const double BytesPerSecond = 62_500;

    private static readonly TimeSpan s_shortestDelay = TimeSpan.FromMilliseconds(125);
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(16);

    /// <summary>Returns how long a rumor must be missing before this node requests it. The wait doubles with each
    /// position, because each copy delays the others.</summary>
    /// <param name="position">This node's position among the members of its zone, from 0.</param>
    /// <param name="usualBytes">The size that the rumor is likely to have.</param>
    public static TimeSpan FindWait(int position, long usualBytes)
    {
        double seconds = Math.Max(s_shortestDelay.TotalSeconds, usualBytes / BytesPerSecond);
        return position == 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(Math.Min(Math.ScaleB(seconds, position - 1), s_longestWait.TotalSeconds));
    }
}
