using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>A cutoff that identifies the cache entries that evicted changes may have replaced or removed. An instance
/// that missed those changes must neither serve nor forward such entries.</summary>
/// <param name="ChangedAt">When the youngest of the changes was made.</param>
/// <param name="Stamp">Their highest stamp; 0 if it is unknown.</param>
internal readonly record struct EvictionHorizon(TimeSpan ChangedAt, long Stamp)
{
    /// <summary>Gets the latest time at which a lease holder can have renewed a value that the changes
    /// replaced.</summary>
    public TimeSpan LastRenewal => ChangedAt + CacheLimits.LeaseDuration;

    public bool Covers(CacheEntry entry) => entry.ChangedAt <= ChangedAt;

    /// <summary>Like <see cref="Covers"/>, for an entry of an instance that has missed the changes.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="transit">The entry's longest possible time in transit, by which it may seem too new.</param>
    public bool CoversWithRenewals(CacheEntry entry, TimeSpan transit = default) =>
        Covers(entry) || (entry.Version.Stamp < Stamp && entry.ChangedAt - transit <= LastRenewal);

    public EvictionHorizon Join(EvictionHorizon? other) =>
        other is { } second ? new EvictionHorizon(TimeSpan.Max(ChangedAt, second.ChangedAt), Math.Max(Stamp, second.Stamp)) : this;
}
