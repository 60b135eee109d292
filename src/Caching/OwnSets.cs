namespace NodeGroups.Caching;

/// <summary>When the application has set keys in a cache without a second level. Such a value has no other copy, so the
/// notice of an earlier change must not drop it. Times are ticks of UTC. Thread-safe.</summary>
internal sealed class OwnSets
{
    /// <summary>A notice that seems older may come from a clock that is behind, and then counts as the later change.
    /// </summary>
    private const long BelievedAge = 100 * TimeSpan.TicksPerMillisecond;

    private readonly StampTable _times = new();

    public void Record(string key, long time) => _times.Raise(key, time);

    public bool HasLater(string key, long changed, long now) =>
        now - changed < BelievedAge && _times.Get(key) is var set && changed < set && set <= now;
}
