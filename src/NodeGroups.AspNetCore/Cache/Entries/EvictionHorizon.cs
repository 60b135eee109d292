using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Tells which entries some evicted changes can have replaced or removed. An instance that has missed those
/// changes must neither serve such entries nor pass them on.</summary>
/// <param name="ChangedAt">When the youngest of the changes was made.</param>
/// <param name="Stamp">Their highest stamp; 0 if it is unknown.</param>
internal readonly record struct EvictionHorizon(TimeSpan ChangedAt, long Stamp)
{
    /// <summary>Gets until when an instance with a lease can have read and renewed what the changes have replaced.</summary>
    public TimeSpan LastRenewal => ChangedAt + CacheLimits.Lease;

    public bool Covers(CacheEntry entry) => entry.ChangedAt <= ChangedAt;

    /// <summary>Like <see cref="Covers"/>, for an entry of an instance that has missed the changes.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="transit">The longest time for which it can have travelled, and by which it seems too young.</param>
    public bool CoversWithRenewals(CacheEntry entry, TimeSpan transit = default) =>
        Covers(entry) || (entry.Version.Stamp < Stamp && entry.ChangedAt - transit <= LastRenewal);

    public EvictionHorizon Join(EvictionHorizon? other) =>
        other is { } second ? new EvictionHorizon(TimeSpan.Max(ChangedAt, second.ChangedAt), Math.Max(Stamp, second.Stamp)) : this;
}
