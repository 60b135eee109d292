using System.Collections.Concurrent;

namespace NodeGroups.Values;

/// <summary>The result of merging an entry into a <see cref="ValueTable"/>.</summary>
internal enum MergeResult
{
    /// <summary>The table has changed.</summary>
    Taken,

    /// <summary>The table has this entry or a newer one, or the entry is a tombstone that is too old to keep.</summary>
    Outdated,

    /// <summary>The value would exceed the table's capacity.</summary>
    Refused,
}

/// <summary>The in-memory table of a group's shared values, with the newest entry of each key. Only <see cref="Find"/>
/// is thread-safe.</summary>
/// <remarks>Member tags are entries too, but do not count toward the limits or the <see cref="Digest"/> hash.</remarks>
internal sealed class ValueTable
{
    /// <summary>A stamp that no clock reaches. Writes are not ordered after other keys with such stamps, because they
    /// could run out of stamps.</summary>
    private const ulong PlausibleStampLimit = 0xF000_0000_0000_0000;

    private readonly ulong[] _sums = new ulong[EntryKey.Buckets];

    // Most nodes never have an entry, so the collections are created on first use.
    private volatile ConcurrentDictionary<EntryKey, ValueEntry>[]? _buckets;
    private SortedSet<ValueEntry>? _tombstones;
    private HashSet<ValueEntry>? _settings;
    private ulong _newestPlausibleStamp;

    /// <summary>Gets the number of entries: values, tombstones and tags.</summary>
    public int Count { get; private set; }

    public int ValueCount { get; private set; }

    /// <summary>Gets the size of the values, with their keys.</summary>
    public long ValueBytes { get; private set; }

    /// <summary>Gets a hash of values and tombstones that is equal on members that agree.</summary>
    public ulong Digest { get; private set; }

    /// <summary>Gets the greatest stamp that a value or tombstone has had.</summary>
    public ulong Newest { get; private set; }

    /// <summary>Gets the greatest stamp of any tombstone that a member has pruned.</summary>
    public ulong PrunedStamp { get; private set; }

    /// <summary>Gets the sum of the entries' hashes in each bucket.</summary>
    public ReadOnlySpan<ulong> Sums => _sums;

    /// <summary>Gets all entries, in an order that differs between processes.</summary>
    public IEnumerable<ValueEntry> Entries => Enumerable.Range(0, EntryKey.Buckets).SelectMany(InBucket);

    public ValueEntry? Find(in EntryKey key) =>
        _buckets is { } buckets && buckets[key.Bucket].TryGetValue(key, out ValueEntry? entry) ? entry : null;

    /// <summary>Returns the entries of some buckets in the order of their keys.</summary>
    /// <param name="buckets">A bit for each bucket.</param>
    /// <param name="after">The key after which to start; null for the first.</param>
    public IEnumerable<ValueEntry> Read(ulong buckets, EntryKey? after) =>
        Enumerable.Range(0, EntryKey.Buckets)
            .Where(bucket => (buckets & (1UL << bucket)) != 0 && bucket >= (after?.Bucket ?? 0))
            .SelectMany(bucket => InBucket(bucket).OrderBy(static entry => entry.Key))
            .Where(entry => after is not { } last || entry.Key.CompareTo(last) > 0);

    /// <summary>Returns the stamp for a new write, which is greater than any stamp that this table has seen for the
    /// key.</summary>
    /// <exception cref="InvalidOperationException">A member has used up the key's stamps.</exception>
    public ulong NextStamp(in EntryKey key, DateTimeOffset now, bool isRemoval = false)
    {
        // A missing key may have had a tombstone that was pruned.
        ulong seen = Math.Max(Find(key)?.Stamp ?? 0, PrunedStamp);
        ulong clock = (ulong)Math.Max(0, now.ToUnixTimeMilliseconds()) * ValueEntry.StampsPerMillisecond;
        if (isRemoval)
        {
            // Tombstones are pruned in stamp order, so a removal is ordered after all entries, even if the clock is
            // wrong. Values are not, because one fast clock would then distort the order of all keys.
            seen = Math.Max(seen, _newestPlausibleStamp);
        }
        else if (key.Map == EntryKey.SettingsMap && _newestPlausibleStamp >= clock)
        {
            seen = RaiseToOverlapping(key.Key, Math.Max(seen, Math.Max(clock, 1) - 1));
        }

        return seen < ulong.MaxValue
            ? Math.Max(seen + 1, clock)
            : throw new InvalidOperationException(
                "The key cannot be overwritten, because its current value has the highest possible timestamp.");
    }

    /// <summary>Returns whether an entry keeps the table within a multiple of its limits, or does not enlarge the
    /// table.</summary>
    public bool HasCapacityFor(ValueEntry entry, int factor)
    {
        if (!CountsTowardLimits(entry))
        {
            return true;
        }

        ValueEntry? replaced = Find(entry.Key) is { IsTombstone: false } value ? value : null;
        int growth = entry.Size - (replaced?.Size ?? 0);
        return (replaced is not null || ValueCount < factor * ValueLimits.Values)
            && (growth <= 0 || ValueBytes + growth <= factor * ValueLimits.Bytes);
    }

    public MergeResult Merge(ValueEntry entry)
    {
        ValueEntry? known = Find(entry.Key);
        if (known is not null && !entry.Beats(known))
        {
            return MergeResult.Outdated;
        }

        if (!HasCapacityFor(entry, ValueLimits.MergeFactor))
        {
            return MergeResult.Refused;
        }

        // The new entry replaces the old one in one step, so that no reader finds the key missing.
        (_buckets ??= CreateBuckets())[entry.Key.Bucket][entry.Key] = entry;
        if (known is not null)
        {
            Subtract(known);
        }

        Add(entry);
        if (_tombstones is { Count: > ValueLimits.Tombstones, Min: { } oldest })
        {
            Remove(oldest.Key);
            RaisePrunedStamp(oldest.Stamp);
            return oldest == entry && known is null ? MergeResult.Outdated : MergeResult.Taken;
        }

        return MergeResult.Taken;
    }

    /// <summary>Deletes an entry without leaving a tombstone.</summary>
    public void Remove(in EntryKey key)
    {
        if (_buckets is { } buckets && buckets[key.Bucket].TryRemove(key, out ValueEntry? entry))
        {
            Subtract(entry);
        }
    }

    /// <summary>Returns whether a tombstone has this stamp. The search starts at the oldest tombstone.</summary>
    public bool HasTombstone(ulong stamp) =>
        _tombstones?.FirstOrDefault(tombstone => tombstone.Stamp >= stamp)?.Stamp == stamp;

    public void RaisePrunedStamp(ulong stamp) => PrunedStamp = Math.Max(PrunedStamp, stamp);

    private static bool CountsTowardLimits(ValueEntry entry) => !entry.IsTombstone && !entry.Key.IsTags;

    private static ConcurrentDictionary<EntryKey, ValueEntry>[] CreateBuckets() =>
    [
        .. Enumerable.Range(0, EntryKey.Buckets)
            .Select(static _ => new ConcurrentDictionary<EntryKey, ValueEntry>(concurrencyLevel: 1, capacity: 1)),
    ];

    private static int ByAge(ValueEntry left, ValueEntry right) =>
        left.Stamp != right.Stamp ? left.Stamp.CompareTo(right.Stamp) : left.Key.CompareTo(right.Key);

    private IEnumerable<ValueEntry> InBucket(int bucket) => _buckets?[bucket].Values ?? [];

    /// <summary>Raises a stamp to the newest stamp of the settings above or below a path, because overlapping settings
    /// apply in stamp order.</summary>
    private ulong RaiseToOverlapping(string path, ulong stamp)
    {
        foreach (ValueEntry other in _settings ?? [])
        {
            if (other.Stamp > stamp && other.Stamp < PlausibleStampLimit
                && (SettingPath.IsWithin(path, other.Key.Key) || SettingPath.IsWithin(other.Key.Key, path)))
            {
                stamp = other.Stamp;
            }
        }

        return stamp;
    }

    private void Add(ValueEntry entry)
    {
        Count++;
        _sums[entry.Key.Bucket] += entry.Hash;
        if (entry.Key.IsTags)
        {
            return;
        }

        Digest += entry.Hash;
        Newest = Math.Max(Newest, entry.Stamp);
        if (entry.Stamp < PlausibleStampLimit)
        {
            _newestPlausibleStamp = Math.Max(_newestPlausibleStamp, entry.Stamp);
        }

        if (entry.Key.Map == EntryKey.SettingsMap)
        {
            (_settings ??= []).Add(entry);
        }

        if (entry.IsTombstone)
        {
            (_tombstones ??= new SortedSet<ValueEntry>(Comparer<ValueEntry>.Create(ByAge))).Add(entry);
        }
        else
        {
            ValueCount++;
            ValueBytes += entry.Size;
        }
    }

    private void Subtract(ValueEntry entry)
    {
        Count--;
        _sums[entry.Key.Bucket] -= entry.Hash;
        if (entry.Key.IsTags)
        {
            return;
        }

        Digest -= entry.Hash;
        _settings?.Remove(entry);
        if (entry.IsTombstone)
        {
            _tombstones!.Remove(entry);
        }
        else
        {
            ValueCount--;
            ValueBytes -= entry.Size;
        }
    }
}
