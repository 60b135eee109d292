namespace NodeGroups.Caching;

/// <summary>
/// Tells which tombstones the distributed cache can prune: those that all current instances have, and that are no
/// longer recent. A tombstone marks a removed or expired entry. The default value allows no pruning.
/// </summary>
/// <param name="Changes">Selects the old changes that all current instances have.</param>
/// <param name="IsAnyAbsent">Whether a vanished instance may return without those changes. If so, a tombstone stays if
/// it may hide a value.</param>
internal readonly record struct SettledChanges(EntryLogPrefix Changes, bool IsAnyAbsent)
{
    public bool CanPrune(CacheEntry tombstone) =>
        Changes.Contains(tombstone) && !(IsAnyAbsent && tombstone.MayHideValue);
}
