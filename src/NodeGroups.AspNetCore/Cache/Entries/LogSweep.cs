using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Frees expired values, and forgets the marks and tags that are no longer needed. It takes a slice of the log at
/// a time, because readers wait meanwhile.</summary>
internal sealed class LogSweep(EntryLog log)
{
    /// <summary>An invalidation also covers a later entry whose factory was running at that time.</summary>
    private static readonly TimeSpan s_longestFactory = TimeSpan.FromMinutes(10);

    private readonly List<CacheEntry> _needless = [];
    private long _position;

    /// <summary>When the oldest value of this pass was written; null before the first.</summary>
    private TimeSpan? _oldestWrite;

    /// <summary>The invalidations that the last pass has found older than all other values.</summary>
    private LogPrefix _needlessTags;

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

            if (entry.Value is null)
            {
                AddIf(now - entry.ChangedAt >= CacheLimits.Memory || trusted.NeedsNoMark(entry), entry);
            }
            else if (entry.IsPinned)
            {
                AddIf(_needlessTags.Contains(entry), entry);
            }
            else
            {
                _oldestWrite = TimeSpan.Min(_oldestWrite ?? now, FindWriteTime(entry, now, date));
            }
        }

        _needless.ForEach(log.Forget);
        if (!log.After(_position).Any())
        {
            EndPass(now);
        }
    }

    /// <summary>The date alone would not do. New instances copy marks, so a clock that is wrong for a moment would empty
    /// the cache at the next deployment.</summary>
    private static bool HasExpired(CacheEntry entry, TimeSpan now, long date) =>
        entry.Version.Expiry.At <= date && now - entry.ChangedAt >= entry.Version.Expiry.GetLifetime(entry.Version.Stamp);

    /// <summary>A renewal does not make an invalidated entry valid. Only entries with an absolute expiry have tags.</summary>
    private static TimeSpan FindWriteTime(CacheEntry entry, TimeSpan now, long date) => entry.Version.Expiry.Latest == long.MaxValue
        ? entry.ChangedAt
        : TimeSpan.Min(entry.ChangedAt, now - new TimeSpan(date - entry.Version.Stamp));

    private void AddIf(bool isNeedless, CacheEntry entry)
    {
        if (isNeedless)
        {
            _needless.Add(entry);
        }
    }

    private void EndPass(TimeSpan now)
    {
        // HybridCache would keep each invalidation for years.
        bool hasManyTags = log.PinnedBytes > log.BytesLimit / 4;
        _needlessTags = hasManyTags ? new LogPrefix(log.End, (_oldestWrite ?? now) - s_longestFactory) : default;
        _oldestWrite = null;
        _position = 0;
        log.Trim();
    }
}
