namespace NodeGroups.Caching;

/// <summary>Frees expired and invalid values, and forgets the marks that are no longer needed. It takes a slice of the log at
/// a time, because readers wait meanwhile.</summary>
internal sealed class LogSweep(EntryLog log)
{
    private readonly List<CacheEntry> _needless = [];
    private long _position;

    /// <summary>Sweeps the next slice.</summary>
    /// <param name="now">The uptime.</param>
    /// <param name="date">The application's date.</param>
    /// <param name="settled">The changes that the other instances have.</param>
    public void Advance(TimeSpan now, long date, SettledChanges settled)
    {
        // With room to spare, marks also stay for an instance that this one has never met.
        SettledChanges trusted = log.Bytes > log.BytesLimit / 2 ? settled : default;
        _needless.Clear();
        foreach (CacheEntry entry in log.After(_position).Take(CacheLimits.Slice))
        {
            _position = entry.Position;
            if (entry.Value is not null && HasExpired(entry, now, date))
            {
                log.FreeValue(entry);
            }

            log.FreeIfInvalid(entry, now, date);
            if (entry.Value is null && (now - entry.ChangedAt >= CacheLimits.Memory || trusted.NeedsNoMark(entry)))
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

    /// <summary>The date alone would not do. New instances copy marks, so a clock that is wrong for a moment would empty
    /// the cache at the next deployment.</summary>
    private static bool HasExpired(CacheEntry entry, TimeSpan now, long date) =>
        entry.Version.Expiry.At <= date && now - entry.ChangedAt >= entry.Version.Expiry.GetLifetime(entry.Version.Stamp);
}
