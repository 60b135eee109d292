namespace NodeGroups.Protocol;

/// <summary>
/// Decides which rarely used connections a node with many connections closes before the idle timeout. The transport and
/// the simulator share this rule.
/// </summary>
/// <remarks>Probes keep the connections to neighbours in use, so the rule needs no exception for neighbours.</remarks>
internal static class SpareConnections
{
    /// <summary>The number of most recently used connections that stay until the transport's idle time-out.</summary>
    public const int Kept = 32;

    /// <summary>Gets the time without a frame after which any other connection closes.</summary>
    public static TimeSpan IdleTime { get; } = TimeSpan.FromSeconds(20);

    /// <summary>Returns the connections to close.</summary>
    /// <param name="open">The open connections, each with the time since its last frame.</param>
    public static IEnumerable<T> Choose<T>(IEnumerable<(T Connection, TimeSpan Idle)> open) => open
        .OrderBy(static one => one.Idle)
        .Skip(Kept)
        .Where(static one => one.Idle > IdleTime)
        .Select(static one => one.Connection);
}
