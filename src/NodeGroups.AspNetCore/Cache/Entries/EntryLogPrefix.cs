namespace NodeGroups.Caching;

/// <summary>Selects the entries of the cache's log up to both a position and a time of change. The default selects
/// none.</summary>
internal readonly record struct EntryLogPrefix(long Position, TimeSpan ChangedAt)
{
    public bool Contains(CacheEntry entry) => entry.Position <= Position && entry.ChangedAt <= ChangedAt;
}
