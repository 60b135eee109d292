namespace NodeGroups.Caching;

/// <summary>
/// Remembers when the application recently set keys in a HybridCache or FusionCache without an L2 cache. Such a value
/// has no other copy, so an invalidation for a slightly earlier change must not drop it. Times are UTC ticks.
/// Thread-safe.
/// </summary>
internal sealed class LocalSetTimes
{
    /// <summary>An invalidation that seems older than this may come from a clock that is behind, so it counts as the
    /// later change.</summary>
    private const long MaxTrustedAgeTicks = 100 * TimeSpan.TicksPerMillisecond;

    private readonly StampTable _times = new();

    public void Record(string key, long time) => _times.Raise(key, time);

    public bool HasLater(string key, long changed, long now) =>
        now - changed < MaxTrustedAgeTicks && _times.Get(key) is var set && changed < set && set <= now;
}
