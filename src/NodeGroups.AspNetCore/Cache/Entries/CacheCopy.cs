using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Caching;

/// <summary>An instance's copy of the cache. It turns reads and writes into changes, and takes those of the others.</summary>
internal sealed class CacheCopy
{
    private readonly Func<long> _readDate;
    private LogSweep _sweep;
    private long _lastNumber;

    /// <summary>A hybrid logical clock: a write beats all changes that this copy has had, also the evicted ones.</summary>
    private long _highestStamp;

    /// <param name="self">This instance.</param>
    /// <param name="bytesLimit">The most memory of the entries.</param>
    /// <param name="readDate">Returns the application's date, in ticks.</param>
    public CacheCopy(NodeId self, long bytesLimit, Func<long> readDate)
    {
        Self = self;
        Log = new EntryLog(bytesLimit);
        SmallestLimit = bytesLimit;
        _sweep = new LogSweep(Log);
        _readDate = readDate;
    }

    public NodeId Self { get; }

    public EntryLog Log { get; private set; }

    public WriterTable Writers => Log.Writers;

    /// <summary>Gets the number of this instance's latest change.</summary>
    public long Written => Writers.KnownOf(Self);

    /// <summary>Gets or sets the smallest limit of all instances, which is the first to evict an entry.</summary>
    public long SmallestLimit { get; set; }

    /// <summary>Gets the number of changes that have come after this instance may have served what they replace.</summary>
    public long LateChanges { get; private set; }

    /// <summary>Gets the application's date, in ticks.</summary>
    public long Date => _readDate();

    /// <summary>Returns the value of a key, and renews its entry if that nears its sliding expiry or its eviction.</summary>
    public byte[]? Read(string key, TimeSpan now, out bool isRenewed)
    {
        isRenewed = false;
        long date = Date;
        if (Log.Find(key) is not { } entry)
        {
            return null;
        }

        Log.FreeIfInvalid(entry, now, date);
        if (entry is not { Value: { } value, Version: var version } || version.Expiry.At <= date)
        {
            return null;
        }

        if (version.Expiry.NeedsRenewal(date) || NearsEviction(entry))
        {
            Change(key, value, version.Renew(date), now);
            isRenewed = true;
        }

        return value;
    }

    /// <summary>Sets a key, or removes it if value and options are null.</summary>
    /// <exception cref="InvalidOperationException">No eviction can make room.</exception>
    public void Write(string key, byte[]? value, DistributedCacheEntryOptions? options, TimeSpan now)
    {
        long date = Date;
        EntryExpiry expiry = options is null ? default : EntryExpiry.Of(options, date);
        long stamp = Math.Max(date, Math.Max(_highestStamp, Log.Find(key)?.Version.Stamp ?? 0) + 1);
        Change(key, value, new EntryVersion(stamp, Self.Low, expiry), now);
    }

    /// <summary>Takes a saved entry as a change of this instance. It keeps its version and its age.</summary>
    public void Restore(CacheEntry saved, TimeSpan now)
    {
        CacheEntry entry = CreateChange(saved.Key, saved.Value, saved.Version, saved.ChangedAt);
        Merge(entry, missed: null, transit: TimeSpan.Zero, now);
        Writers.Learn(Self, entry.Number);
    }

    /// <summary>Removes the next values whose keys have a prefix, as many as one page can tell.</summary>
    /// <param name="prefix">The prefix.</param>
    /// <param name="position">The position after which to start.</param>
    /// <param name="now">The uptime.</param>
    public RemovedEntries RemoveNext(string prefix, long position, TimeSpan now)
    {
        List<CacheEntry> found = [];
        int bytes = 0;
        foreach (CacheEntry entry in Log.After(position).Take(CacheLimits.Slice).TakeWhile(_ => bytes < CacheLimits.PageBytes))
        {
            position = entry.Position;
            if (entry is { Value: not null, IsPinned: false } && entry.Key.StartsWith(prefix, StringComparison.Ordinal))
            {
                found.Add(entry);
                bytes += entry.Bytes - entry.Value.Length;
            }
        }

        // An entry that is renewed meanwhile moves to the end, so the search must reach that.
        bool isDone = !Log.After(position).Any();
        long date = Date;
        found.ForEach(entry => Write(entry.Key, value: null, options: null, now));
        return new RemovedEntries(found.Count(entry => entry.Version.Expiry.At > date), isDone ? null : position);
    }

    /// <summary>Counts a change that is about to be merged, if it replaces a value or removes a tag.</summary>
    public void OnLateChange(CacheEntry change)
    {
        bool outdates = Log.Find(change.Key) is { Value: not null } present
            ? change.Version.Stamp != present.Version.Stamp && change.Version.Beats(present.Version)
            : change.IsPinned;
        LateChanges += outdates ? 1 : 0;
    }

    /// <summary>Takes a change from another instance.</summary>
    /// <param name="entry">The change.</param>
    /// <param name="missed">The changes that this copy has evicted and that instance may have missed; null for none.</param>
    /// <param name="transit">The longest time for which the change can have travelled.</param>
    /// <param name="now">The uptime.</param>
    public void Merge(CacheEntry entry, EvictionHorizon? missed, TimeSpan transit, TimeSpan now)
    {
        OnStamp(entry.Version.Stamp);
        if (missed?.CoversWithRenewals(entry, transit) == true && !entry.IsPinned && Log.Find(entry.Key) is null)
        {
            Writers.OnEvicted(EvictedChanges.Of(entry));
            return;
        }

        while (Log.HasTooManyRecordsFor(entry))
        {
            ForgetOldestRecords(now);
        }

        entry.OwnNumber = entry.Writer == Self ? entry.Number : 0;
        Log.Merge(entry);
    }

    /// <summary>Takes what another instance has evicted. If this copy has missed none of it, it loses nothing.</summary>
    public void MergeEvictions(IEnumerable<EvictedChanges> evicted)
    {
        EvictionHorizon? missed = null;
        foreach (EvictedChanges changes in evicted)
        {
            OnStamp(changes.Horizon.Stamp);
            Writers.OnChange(changes.Writer, changes.Horizon.ChangedAt);
            if (changes.Number > Writers.KnownOf(changes.Writer))
            {
                // This copy will claim to have had those changes, and so has to warn others in their place.
                Writers.OnEvicted(changes);
                missed = changes.Horizon.Join(missed);
            }
        }

        if (missed is { } horizon)
        {
            Log.EvictUpTo(horizon);
        }
    }

    /// <summary>Sweeps the next slice of the log, given the changes that the other instances have.</summary>
    public void Sweep(TimeSpan now, SettledChanges settled) => _sweep.Advance(now, Date, settled);

    public void Clear()
    {
        Log = Log.StartOver();
        _sweep = new LogSweep(Log);
    }

    /// <summary>Returns whether an entry has gone a third of the way, so that a read in the rest keeps it.</summary>
    /// <remarks>A much smaller limit elsewhere counts as half of this one. Otherwise most reads would be renewals.</remarks>
    private bool NearsEviction(CacheEntry entry) => Log.Bytes > SmallestLimit / 2 && !entry.IsPinned
        && Log.Turnover - entry.Turnover >= Math.Max(SmallestLimit, Log.BytesLimit / 2) / 3;

    private void OnStamp(long stamp)
    {
        if (stamp > _highestStamp && stamp <= Date + CacheLimits.ClockSkew.Ticks)
        {
            _highestStamp = stamp;
        }
    }

    /// <summary>Raises the watermarks over the oldest records, and forgets the older half of those. The others stay for a reader
    /// that has just got a value, and asks for its tags next.</summary>
    private void ForgetOldestRecords(TimeSpan now)
    {
        List<CacheEntry> oldest = Log.Tags.ListOldest();
        foreach (IGrouping<TagScope, CacheEntry> records in oldest
            .Where(static record => record.Value is not null).GroupBy(static record => TagFormats.ScopeOfRecord(record.Key)))
        {
            string key = TagFormats.KeyOfWatermark(records.Key);
            EntryVersion earlier = Log.Find(key)?.Version ?? default;
            long stamp = Math.Max(earlier.Stamp + 1, records.Max(static record => record.Version.Stamp));
            long expiry = Math.Max(earlier.Expiry.At, records.Max(static record => record.Version.Expiry.At));
            CacheEntry watermark = CreateChange(key, [], new EntryVersion(stamp, Self.Low, new EntryExpiry(expiry, expiry, 0)), now);
            Log.Merge(watermark);
            Writers.Learn(Self, watermark.Number);
        }

        oldest[..((oldest.Count + 1) / 2)].ForEach(Log.Forget);
    }

    private CacheEntry CreateChange(string key, byte[]? value, EntryVersion version, TimeSpan now) => new()
    {
        Key = key,
        Value = value,
        Version = version,
        Writer = Self,
        Number = ++_lastNumber,
        OwnNumber = _lastNumber,
        ChangedAt = now,
        MayHideValue = value is null,
    };

    private void Change(string key, byte[]? value, EntryVersion version, TimeSpan now)
    {
        CacheEntry entry = CreateChange(key, value, version, now);
        if (value is not null && !Log.CanHold(entry))
        {
            throw new InvalidOperationException(
                $"The cache cannot make room for {value.Length} bytes within its limit of {Log.BytesLimit} bytes. "
                + "Raise the cache's BytesLimit.");
        }

        Merge(entry, missed: null, transit: TimeSpan.Zero, now);
        Writers.Learn(Self, entry.Number);
    }
}
