namespace NodeGroups.Caching;

/// <summary>The records of removed tags in a log. No eviction takes them, so they have a bound of their own.</summary>
/// <remarks>A record may be forgotten once a <em>watermark</em> has reached its date. That is an entry which counts as the
/// removal of every tag up to its stamp. It replicates as any other, so whoever lacks a record gets a watermark instead.</remarks>
/// <param name="logLimit">The limit of the whole log.</param>
internal sealed class TagRecords(long logLimit)
{
    /// <summary>The records that can be forgotten.</summary>
    private readonly SortedEntries _byAge = new(isByAge: true);
    private readonly List<(CacheEntry Entry, TagScope Scope)> _watermarks = [];

    /// <summary>Gets the memory of the records that can be forgotten.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets the memory of the watermarks and the removals of all, which stay.</summary>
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

    /// <summary>Returns the oldest records that can be forgotten, as few as a reader should wait for.</summary>
    public List<CacheEntry> ListOldest()
    {
        long room = BytesLimit / 4;
        List<CacheEntry> oldest = [];
        foreach (CacheEntry record in _byAge.After(TimeSpan.MinValue, 0).Take(CacheLimits.Slice).TakeWhile(_ => room > 0))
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
            // The record of a clock that was far ahead must not hide all values until that date.
            long latest = date - (now - watermark.ChangedAt).Ticks + CacheLimits.ClockSkew.Ticks;
            if (!entry.IsPinned && TagFormats.MayBeInvalid(entry, scope, Math.Min(watermark.Version.Stamp, latest)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>An application can have any number of FusionCaches. Their watermark covers values without tags, too, so it can
    /// replace the removals of all that do not fit.</summary>
    private bool IsLasting(CacheEntry record) => TagFormats.IsHybridRemovalOfAll(record.Key)
        || (TagFormats.IsFusionRemovalOfAll(record.Key) && LastingBytes + record.Bytes <= BytesLimit / 4);
}
