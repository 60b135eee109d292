using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Caching;

/// <summary>One instance's copy of the distributed cache. It records local writes and renewals as numbered changes, and
/// merges the changes of other instances. The last writer wins.</summary>
internal sealed class CacheCopy
{
    private readonly Func<long> _readDate;
    private LogSweep _sweep;
    private long _lastNumber;

    /// <summary>A hybrid logical clock, so that a write supersedes all changes seen here, including evicted
    /// ones.</summary>
    private long _highestStamp;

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

    /// <summary>Gets or sets the smallest memory limit among all instances. That instance evicts an entry
    /// first.</summary>
    public long SmallestLimit { get; set; }

    /// <summary>Gets the number of changes that arrived after this instance may have served the values that they
    /// replace.</summary>
    public long LateChanges { get; private set; }

    /// <summary>Gets the application's date, in ticks.</summary>
    public long Date => _readDate();

    /// <summary>Returns the value of a key, and renews the entry if it is close to its sliding expiry or to
    /// eviction.</summary>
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
    /// <exception cref="InvalidOperationException">Eviction cannot free enough memory.</exception>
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

    /// <summary>Removes the next batch of values whose keys have a prefix, after a log position. A batch is about one
    /// page.</summary>
    public RemovedEntries RemoveNext(string prefix, long position, TimeSpan now)
    {
        List<CacheEntry> found = [];
        int bytes = 0;
        foreach (CacheEntry entry in Log.After(position).Take(CacheLimits.EntriesPerSlice).TakeWhile(_ => bytes < CacheLimits.PageBytes))
        {
            position = entry.Position;
            if (entry is { Value: not null, IsPinned: false } && entry.Key.StartsWith(prefix, StringComparison.Ordinal))
            {
                found.Add(entry);
                bytes += entry.Bytes - entry.Value.Length;
            }
        }

        // An entry that is renewed meanwhile moves to the end of the log, so the search must reach the end.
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

    /// <summary>Merges a change, unless an evicted change may have superseded it.</summary>
    /// <param name="entry">The change.</param>
    /// <param name="missed">The changes that were evicted here and that the sender may have missed; null for
    /// none.</param>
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

    /// <summary>Applies another instance's evictions. Entries are evicted here only if this copy missed one of those
    /// changes.</summary>
    public void MergeEvictions(IEnumerable<EvictedChanges> evicted)
    {
        EvictionHorizon? missed = null;
        foreach (EvictedChanges changes in evicted)
        {
            OnStamp(changes.Horizon.Stamp);
            Writers.OnChange(changes.Writer, changes.Horizon.ChangedAt);
            if (changes.Number > Writers.KnownOf(changes.Writer))
            {
                // This copy will claim to have seen those changes, so it must report them as evicted too.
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

    /// <summary>Returns whether an entry is at least a third of the way to eviction, so that a read should renew
    /// it.</summary>
    /// <remarks>A much smaller limit elsewhere counts as half the local limit. Otherwise most reads would be
    /// renewals.</remarks>
    private bool NearsEviction(CacheEntry entry) => Log.Bytes > SmallestLimit / 2 && !entry.IsPinned
        && Log.Turnover - entry.Turnover >= Math.Max(SmallestLimit, Log.BytesLimit / 2) / 3;

    private void OnStamp(long stamp)
    {
        if (stamp > _highestStamp && stamp <= Date + CacheLimits.ClockSkew.Ticks)
        {
            _highestStamp = stamp;
        }
    }

    /// <summary>Raises the watermarks to cover the oldest tag records, and drops the older half of those records. The
    /// newer half stays for a reader that has just got a value and checks its tags next.</summary>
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
