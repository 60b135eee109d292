namespace NodeGroups.Caching;

/// <summary>
/// Frees the distributed cache's expired and invalidated values, and prunes unneeded tombstones (entries without a
/// value). It visits a few thousand entries at a time, because readers wait meanwhile.
/// </summary>
internal sealed class LogSweep(EntryLog log)
{
    private readonly List<CacheEntry> _needless = [];
    private long _position;

    /// <summary>Sweeps the next slice, given the changes that the other instances have.</summary>
    public void Advance(TimeSpan now, long date, SettledChanges settled)
    {
        // While memory is plentiful, tombstones also stay for instances that were never met.
        SettledChanges trusted = log.Bytes > log.BytesLimit / 2 ? settled : default;
        _needless.Clear();
        foreach (CacheEntry entry in log.After(_position).Take(CacheLimits.EntriesPerSlice))
        {
            _position = entry.Position;
            if (entry.Value is not null && HasExpired(entry, now, date))
            {
                log.FreeValue(entry);
            }

            log.FreeIfInvalid(entry, now, date);
            if (entry.Value is null
                && (now - entry.ChangedAt >= CacheLimits.TombstoneRetention || trusted.CanPrune(entry)))
            {
                _needless.Add(entry);
            }
        }

        _needless.ForEach(log.Forget);
        if (!log.After(_position).Any())
        {
            _position = 0;
            log.Trim();
        }
    }

    /// <summary>Requires both the date and the entry's age to show expiry. New instances copy tombstones, so a briefly
    /// wrong clock would otherwise empty the cache at the next deployment.</summary>
    private static bool HasExpired(CacheEntry entry, TimeSpan now, long date) =>
        entry.Version.Expiry.At <= date && now - entry.ChangedAt >= entry.Version.Expiry.GetLifetime(entry.Version.Stamp);
}
