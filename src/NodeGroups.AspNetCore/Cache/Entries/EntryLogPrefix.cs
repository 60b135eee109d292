namespace NodeGroups.Caching;

/// <summary>
/// Selects the distributed cache's entries up to both a position in their order of arrival (<see cref="EntryLog"/>) and
/// a time of change. The default selects none.
/// </summary>
internal readonly record struct EntryLogPrefix(long Position, TimeSpan ChangedAt)
{
    public bool Contains(CacheEntry entry) => entry.Position <= Position && entry.ChangedAt <= ChangedAt;
}
