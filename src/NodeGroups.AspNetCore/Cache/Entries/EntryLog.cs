using System.Runtime.InteropServices;

namespace NodeGroups.Caching;

/// <summary>The entries of an instance, by key and in the order of their arrival. It keeps to its limit by evicting the
/// oldest.</summary>
internal sealed class EntryLog(long bytesLimit)
{
    /// <summary>An invalidation also covers a later entry whose factory was running at that time.</summary>
    private static readonly TimeSpan s_longestFactory = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, CacheEntry> _byKey = new(StringComparer.Ordinal);

    /// <summary>Dropped entries stay in this list until they are half of it.</summary>
    private readonly List<CacheEntry> _inOrder = [];
    private int _nextToEvict;
    private long _pinnedBytes;

    /// <summary>Gets the position of the latest entry.</summary>
    public long End { get; private set; }

    /// <summary>Gets the memory of entries and marks.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets the number of entries that have a value.</summary>
    public int Values { get; private set; }

    /// <summary>Gets the number of values that were evicted.</summary>
    public long Evictions { get; private set; }

    /// <summary>Gets when the youngest of the evicted changes was made; null if there is none.</summary>
    public TimeSpan? EvictedUpTo { get; private set; }

    public bool IsOverLimit => Bytes > bytesLimit;

    public IEnumerable<CacheEntry> Entries => _byKey.Values;

    public CacheEntry? Find(string key) => _byKey.TryGetValue(key, out CacheEntry? entry) ? entry : null;

    /// <summary>Returns whether evictions can make room for an entry.</summary>
    public bool CanHold(CacheEntry entry) => _pinnedBytes + entry.Bytes <= bytesLimit || Find(entry.Key)?.Bytes >= entry.Bytes;

    /// <summary>Returns the entries beyond a position, among them dropped ones.</summary>
    public ReadOnlySpan<CacheEntry> After(long position)
    {
        ReadOnlySpan<CacheEntry> all = CollectionsMarshal.AsSpan(_inOrder);
        int index = all.BinarySearch(new SoughtPosition(position));
        return all[(index < 0 ? ~index : index + 1)..];
    }

    /// <summary>Adds an entry, unless its key has a better one.</summary>
    public void Merge(CacheEntry entry)
    {
        // Without memory, this must fail before anything has changed, or the log would lack an entry for good.
        _inOrder.EnsureCapacity(_inOrder.Count + 1);
        if (Find(entry.Key) is { } present)
        {
            if (!entry.Version.Beats(present.Version))
            {
                return;
            }

            entry.OwnNumber = Math.Max(entry.OwnNumber, present.OwnNumber);
            Drop(present);
        }

        _byKey.Add(entry.Key, entry);
        entry.Position = ++End;
        _inOrder.Add(entry);
        Count(entry, 1);
        if (_inOrder.Count > 2 * _byKey.Count)
        {
            Compact();
        }
    }

    public void EvictToLimit()
    {
        for (; IsOverLimit && _nextToEvict < _inOrder.Count; _nextToEvict++)
        {
            Evict(_inOrder[_nextToEvict]);
        }
    }

    /// <summary>Evicts what is as old as another instance's evictions. That one can no longer say whether it was
    /// replaced or removed.</summary>
    public void EvictUpTo(TimeSpan changedAt)
    {
        foreach (CacheEntry entry in _inOrder.Where(entry => entry.ChangedAt <= changedAt))
        {
            Evict(entry);
        }
    }

    /// <summary>Turns expired entries into marks, and forgets old marks.</summary>
    public void Sweep(TimeSpan now, long date)
    {
        foreach (CacheEntry entry in _inOrder)
        {
            if (entry.Value is not null && entry.Version.Expiry.At <= date)
            {
                Count(entry, -1);
                entry.Value = null;
                Count(entry, 1);
            }

            if (entry is { Value: null, IsDropped: false } && now - entry.ChangedAt >= CacheLimits.Memory)
            {
                Drop(entry);
            }
        }

        if (_pinnedBytes > bytesLimit / 4)
        {
            DropNeedlessTags(now);
        }

        Compact();
        if (_inOrder.Count < _inOrder.Capacity / 8)
        {
            _inOrder.TrimExcess();
            _byKey.TrimExcess();
        }
    }

    public void Clear()
    {
        Compact();
        _inOrder.ForEach(Drop);
    }

    /// <summary>Drops the invalidations that are older than all other values. HybridCache would keep each for years.</summary>
    private void DropNeedlessTags(TimeSpan now)
    {
        TimeSpan oldest = _inOrder.Where(static entry => entry is { Value: not null, IsPinned: false })
            .Select(static entry => entry.ChangedAt).Append(now).Min();
        _inOrder.FindAll(entry => entry is { IsDropped: false, IsPinned: true } && entry.ChangedAt < oldest - s_longestFactory)
            .ForEach(Drop);
    }

    private void Evict(CacheEntry entry)
    {
        if (entry.IsDropped || entry.IsPinned)
        {
            return;
        }

        Evictions += entry.Value is null ? 0 : 1;
        if (EvictedUpTo is null || entry.ChangedAt > EvictedUpTo)
        {
            EvictedUpTo = entry.ChangedAt;
        }

        Drop(entry);
    }

    private void Drop(CacheEntry entry)
    {
        Count(entry, -1);
        _byKey.Remove(entry.Key);
        entry.IsDropped = true;
        entry.Value = null;
    }

    private void Compact()
    {
        _inOrder.RemoveAll(static entry => entry.IsDropped);
        _nextToEvict = 0;
    }

    private void Count(CacheEntry entry, int sign)
    {
        Bytes += sign * entry.Bytes;
        Values += entry.Value is null ? 0 : sign;
        _pinnedBytes += entry.IsPinned ? sign * entry.Bytes : 0;
    }

    private readonly struct SoughtPosition(long position) : IComparable<CacheEntry>
    {
        public int CompareTo(CacheEntry? other) => position.CompareTo(other!.Position);
    }
}
