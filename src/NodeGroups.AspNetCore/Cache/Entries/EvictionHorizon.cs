using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>
/// The time of the newest write among some entries that the distributed cache has evicted. An instance that missed
/// those writes cannot fetch them any more. So it must neither serve nor forward its older entries, which the writes
/// may have replaced.
/// </summary>
/// <param name="ChangedAt">When the newest of the changes was made, as an uptime of this instance.</param>
/// <param name="Stamp">The highest <see cref="EntryVersion.Stamp"/> of the changes; 0 if it is unknown.</param>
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
