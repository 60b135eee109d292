namespace NodeGroups.Caching;

/// <summary>Bounds the memory of the records that HybridCache and FusionCache write to the distributed cache when they
/// remove a tag.</summary>
/// <remarks>Evicting a record would make stale values valid again. So old records are replaced by a <em>watermark</em>:
/// an entry that counts as the removal of every tag up to its timestamp. It replicates like any entry, so an instance
/// that lacks a record gets the watermark instead.</remarks>
/// <param name="logLimit">The cache's memory limit.</param>
internal sealed class TagRecords(long logLimit)
{
    /// <summary>The records that can be forgotten.</summary>
    private readonly SortedEntries _byAge = new(isByAge: true);
    private readonly List<(CacheEntry Entry, TagScope Scope)> _watermarks = [];

    /// <summary>Gets the memory of the records that can be forgotten.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets the memory of the records that stay: watermarks, and records that clear a whole cache.</summary>
    public long LastingBytes { get; private set; }

    /// <summary>Gets the bound of <see cref="Bytes"/>. With the default limit, that is about 67,000 records.</summary>
    public long BytesLimit => logLimit / 8;

    /// <summary>Gets whether this or another instance has forgotten a record.</summary>
    public bool HasForgotten => _watermarks.Count > 0;

    public void Add(CacheEntry record)
    {
        if (TagFormats.ScopeOfWatermark(record.Key) is { } scope)
        {
            _watermarks.Add((record, scope));
        }
        else if (!IsLasting(record))
        {
            _byAge.Add(record);
            record.CanBeForgotten = true;
        }
    }

    public void Remove(CacheEntry record)
    {
        _byAge.Remove(record);
        if (!record.CanBeForgotten)
        {
            _watermarks.RemoveAll(watermark => watermark.Entry == record);
        }
    }

    public void Count(CacheEntry record, int sign)
    {
        if (record.CanBeForgotten)
        {
            Bytes += sign * record.Bytes;
        }
        else
        {
            LastingBytes += sign * record.Bytes;
        }
    }

    /// <summary>Returns a batch of the oldest records that can be forgotten. It is small, because readers wait
    /// meanwhile.</summary>
    public List<CacheEntry> ListOldest()
    {
        long room = BytesLimit / 4;
        List<CacheEntry> oldest = [];
        foreach (CacheEntry record in _byAge.After(TimeSpan.MinValue, 0).Take(CacheLimits.EntriesPerSlice).TakeWhile(_ => room > 0))
        {
            oldest.Add(record);
            room -= record.Bytes;
        }

        return oldest;
    }

    /// <summary>Returns whether a record that is forgotten can have invalidated a value.</summary>
    public bool Invalidates(CacheEntry entry, TimeSpan now, long date)
    {
        foreach ((CacheEntry watermark, TagScope scope) in _watermarks)
        {
            // A record from a clock that was far ahead must not hide all values until that date.
            long latest = date - (now - watermark.ChangedAt).Ticks + CacheLimits.ClockSkew.Ticks;
            if (!entry.IsPinned && TagFormats.MayBeInvalid(entry, scope, Math.Min(watermark.Version.Stamp, latest)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns whether a record clears a whole cache and is kept. FusionCaches can be numerous, so their share
    /// is limited. Their watermark also covers untagged values, so it can replace the excess.</summary>
    private bool IsLasting(CacheEntry record) => TagFormats.IsHybridRemovalOfAll(record.Key)
        || (TagFormats.IsFusionRemovalOfAll(record.Key) && LastingBytes + record.Bytes <= BytesLimit / 4);
}
