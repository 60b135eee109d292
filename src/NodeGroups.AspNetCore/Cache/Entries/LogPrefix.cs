namespace NodeGroups.Caching;

/// <summary>The entries of a log up to both a position and a time of change. The default has none.</summary>
internal readonly record struct LogPrefix(long Position, TimeSpan ChangedAt)
{
    public bool Contains(CacheEntry entry) => entry.Position <= Position && entry.ChangedAt <= ChangedAt;
}
