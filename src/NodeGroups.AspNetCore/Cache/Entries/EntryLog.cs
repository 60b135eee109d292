namespace NodeGroups.Caching;

/// <summary>Stores one instance's entries of the distributed cache, indexed by key, by arrival (for replication) and by
/// age. It evicts the oldest entries to stay within its memory limit.</summary>
/// <param name="bytesLimit">The memory limit.</param>
/// <param name="start">The position after which the log starts. Each arriving entry gets the next position.</param>
internal sealed class EntryLog(long bytesLimit, long start = 0)
{
    /// <summary>Bytes that only replace others add an eighth to <see cref="Turnover"/>. Renewals thus cannot keep
    /// triggering each other, yet entries in use are renewed in time while they fill up to three quarters of the
    /// cache.</summary>
    private const int ReplacementDivisor = 8;

    private readonly Dictionary<string, CacheEntry> _byKey = new(StringComparer.Ordinal);
    private readonly SortedEntries _byArrival = new(isByAge: false);

    /// <summary>The unpinned entries in eviction order. By order of arrival, an instance that merges late would evict
    /// its own recent entries first.</summary>
    private readonly SortedEntries _byAge = new(isByAge: true);

    public WriterTable Writers { get; } = new();

    public TagRecords Tags { get; } = new(bytesLimit);

    /// <summary>Gets the position of the latest entry.</summary>
    public long End { get; private set; } = start;

    public long BytesLimit => bytesLimit;

    /// <summary>Gets the memory of entries and tombstones.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets the number of entries that have a value.</summary>
    public int Values { get; private set; }

    /// <summary>Gets the number of values that were evicted.</summary>
    public long Evictions { get; private set; }

    /// <summary>Gets the weighted bytes of all changes so far. Its growth since an entry's change shows how close that
    /// entry is to eviction.</summary>
    public long Turnover { get; private set; }

    public CacheEntry? Find(string key) => _byKey.TryGetValue(key, out CacheEntry? entry) ? entry : null;

    /// <summary>Returns whether evictions can free enough memory for an entry.</summary>
    public bool CanHold(CacheEntry entry) => Tags.LastingBytes + entry.Bytes <= bytesLimit;

    /// <summary>Returns whether records of tags have to be forgotten before an entry is added.</summary>
    public bool HasTooManyRecordsFor(CacheEntry entry) =>
        Tags.Bytes > Math.Max(0, Math.Min(Tags.BytesLimit, bytesLimit - Tags.LastingBytes - entry.Bytes));

    /// <summary>Returns the entries beyond a position. The log must not change meanwhile.</summary>
    public IEnumerable<CacheEntry> After(long position) => _byArrival.After(default, position);

    /// <summary>Returns the entries that are not pinned and older than a change, the youngest first.</summary>
    public IEnumerable<CacheEntry> OlderThan(TimeSpan changedAt, long position) => _byAge.Before(changedAt, position);

    /// <summary>Adds an entry unless its key has a newer version, and evicts what exceeds the limit.</summary>
    public void Merge(CacheEntry entry)
    {
        Writers.OnChange(entry.Writer, entry.ChangedAt);
        CacheEntry? present = Find(entry.Key);
        if (present is not null && !entry.Version.Beats(present.Version))
        {
            return;
        }

        CacheEntry? younger = Link(entry);
        int replaced = Math.Min(entry.Bytes, present?.Bytes ?? 0);
        Turnover += entry.Bytes - replaced + (replaced / ReplacementDivisor);
        entry.Turnover = younger?.Turnover ?? Turnover;
        if (present is not null)
        {
            entry.OwnNumber = Math.Max(entry.OwnNumber, present.OwnNumber);
            entry.MayHideValue |= present.MayHideValue || CanOutlive(present.Version, entry.Version);
            Unlink(present);
        }

        while (Bytes > bytesLimit && _byAge.First is { } oldest)
        {
            Evict(oldest);
        }
    }

    /// <summary>Evicts the entries that may have been replaced or removed by changes that this log missed.</summary>
    public void EvictUpTo(EvictionHorizon missed)
    {
        // An entry beyond the known progress has just come from an instance that saw those changes.
        List<CacheEntry> doubtful =
        [
            .. _byAge.After(TimeSpan.MinValue, 0)
                .TakeWhile(entry => entry.ChangedAt <= missed.LastRenewal)
                .Where(entry => entry.Number > Writers.KnownOf(entry.Writer) ? missed.Covers(entry) : missed.CoversWithRenewals(entry)),
        ];
        doubtful.ForEach(Evict);
    }

    /// <summary>Turns an entry into a tombstone.</summary>
    public void FreeValue(CacheEntry entry)
    {
        Count(entry, -1);
        entry.Value = null;
        Count(entry, 1);
    }

    /// <summary>Turns a value into a tombstone if a dropped tag record may have invalidated it. This runs before each
    /// read or send, so it does not matter when the value arrived.</summary>
    public void FreeIfInvalid(CacheEntry entry, TimeSpan now, long date)
    {
        if (entry.Value is not null && Tags.Invalidates(entry, now, date))
        {
            entry.MayHideValue = true;
            FreeValue(entry);
        }
    }

    /// <summary>Drops an entry that no other instance needs.</summary>
    public void Forget(CacheEntry entry)
    {
        _byKey.Remove(entry.Key);
        Unlink(entry);
    }

    /// <summary>Frees the table of keys if most of it is empty.</summary>
    public void Trim()
    {
        if (_byKey.Count < _byKey.Capacity / 8)
        {
            _byKey.TrimExcess();
        }
    }

    /// <summary>Returns an empty log that continues this one's positions and count of evictions.</summary>
    public EntryLog StartOver() => new(bytesLimit, End) { Evictions = Evictions };

    /// <summary>Returns whether a replaced value can outlive its replacement. Versions of the same write do not count,
    /// because renewing one revives nothing.</summary>
    private static bool CanOutlive(in EntryVersion older, in EntryVersion newer) =>
        older.Stamp != newer.Stamp && older.Expiry.Latest > newer.Expiry.At;

    /// <returns>The next younger entry; null if there is none.</returns>
    private CacheEntry? Link(CacheEntry entry)
    {
        entry.Position = End + 1;
        CacheEntry? younger;
        try
        {
            _byArrival.Add(entry);
            younger = entry.IsPinned ? null : _byAge.Add(entry);
            if (entry.IsPinned)
            {
                Tags.Add(entry);
            }

            _byKey[entry.Key] = entry;
        }
        catch (OutOfMemoryException)
        {
            // The log must stay unchanged. The entry will be sent again.
            RemoveFromOrders(entry);
            throw;
        }

        End = entry.Position;
        Writers.CountEntry(entry.Writer, 1);
        Count(entry, 1);
        return younger;
    }

    private void Unlink(CacheEntry entry)
    {
        RemoveFromOrders(entry);
        Writers.CountEntry(entry.Writer, -1);
        Count(entry, -1);
    }

    private void RemoveFromOrders(CacheEntry entry)
    {
        _byArrival.Remove(entry);
        if (entry.IsPinned)
        {
            Tags.Remove(entry);
        }
        else
        {
            _byAge.Remove(entry);
        }
    }

    private void Evict(CacheEntry entry)
    {
        if (entry.Value is not null)
        {
            Evictions++;
        }

        Writers.OnEvicted(EvictedChanges.Of(entry));
        Forget(entry);
    }

    private void Count(CacheEntry entry, int sign)
    {
        Bytes += sign * entry.Bytes;
        Values += entry.Value is null ? 0 : sign;
        if (entry.IsPinned)
        {
            Tags.Count(entry, sign);
        }
    }
}
