namespace NodeGroups.Caching;

/// <summary>
/// The distributed cache's changes that all current instances have had for a while, so that the tombstones (markers of
/// removed or expired entries) among them can be pruned. The default has none.
/// </summary>
/// <param name="Changes">Those changes.</param>
/// <param name="IsAnyAbsent">Whether an instance has vanished that may return without them.</param>
internal readonly record struct SettledChanges(EntryLogPrefix Changes, bool IsAnyAbsent)
{
    public bool CanPrune(CacheEntry tombstone) =>
        Changes.Contains(tombstone) && !(IsAnyAbsent && tombstone.MayHideValue);
}
