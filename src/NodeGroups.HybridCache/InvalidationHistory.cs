using System.Collections.Concurrent;

namespace NodeGroups.Caching;

/// <summary>Numbers a HybridCache's invalidations, so that a <see cref="Load"/> can tell whether its value was
/// invalidated while it was loading. A cache hit records nothing, which keeps it fast. Thread-safe.</summary>
internal sealed class InvalidationHistory
{
    /// <summary>The tag that all entries of HybridCache have.</summary>
    public const string AllTag = "*";

    private readonly StampTable _recentKeys = new();

    /// <summary>The keys with a running factory or change, which are not forgotten however long that takes.</summary>
    private readonly Dictionary<string, BusyKey> _busyKeys = [];

    /// <summary>The last invalidation of each tag. As in HybridCache, a tag is kept until all are removed.</summary>
    private readonly ConcurrentDictionary<string, long> _tags = new();
    private long _latest;
    private long _latestOfTags;
    private long _latestOfAll;

    /// <summary>Gets the lock that keeps invalidations from being recorded while it is held.</summary>
    public Lock Lock { get; } = new();

    public LocalSetTimes LocalSetTimes { get; } = new();

    /// <summary>Gets the number of the latest invalidation.</summary>
    public long Latest => Volatile.Read(ref _latest);

    public void RecordKey(string key)
    {
        lock (Lock)
        {
            long number = Interlocked.Increment(ref _latest);
            _recentKeys.Raise(key, number);
            _busyKeys.GetValueOrDefault(key)?.Invalidated = number;
        }
    }

    public void RecordTag(string tag)
    {
        lock (Lock)
        {
            long number = Interlocked.Increment(ref _latest);
            if (tag == AllTag)
            {
                Volatile.Write(ref _latestOfAll, number);
                _tags.Clear();
            }
            else
            {
                _tags[tag] = number;
            }

            Volatile.Write(ref _latestOfTags, number);
        }
    }

    public void BeginFactory(string key) => Count(key, factories: 1, changes: 0);

    public void EndFactory(string key) => Count(key, factories: -1, changes: 0);

    /// <summary>Makes all loads of a key stale until <see cref="EndChange"/>, because the L2 cache may still have the
    /// old value.</summary>
    public void BeginChange(string key) => Count(key, factories: 0, changes: 1);

    public void EndChange(string key)
    {
        RecordKey(key);
        Count(key, factories: 0, changes: -1);
    }

    /// <summary>Returns whether a key may have been invalidated since a sequence number.</summary>
    public bool IsKeyInvalidatedSince(long number, string key)
    {
        lock (Lock)
        {
            return _busyKeys.TryGetValue(key, out BusyKey? busy)
                ? busy.Changes > 0 || busy.Invalidated > number
                : LastInvalidationOf(key) > number;
        }
    }

    /// <summary>Returns whether any of the tags (null if unknown) may have been invalidated since a sequence number. It
    /// takes no lock.</summary>
    public bool IsTagInvalidatedSince(long number, string[]? tags)
    {
        if (Volatile.Read(ref _latestOfTags) <= number)
        {
            return false;
        }

        foreach (string tag in tags ?? [])
        {
            if (tag is not null && _tags.TryGetValue(tag, out long invalidated) && invalidated > number)
            {
                return true;
            }
        }

        return tags is null || Volatile.Read(ref _latestOfAll) > number;
    }

    private long LastInvalidationOf(string key) => Math.Max(_recentKeys.Get(key), _recentKeys.Forgotten);

    private void Count(string key, int factories, int changes)
    {
        lock (Lock)
        {
            if (!_busyKeys.TryGetValue(key, out BusyKey? busy))
            {
                _busyKeys[key] = busy = new BusyKey { Invalidated = LastInvalidationOf(key) };
            }

            busy.Factories += factories;
            busy.Changes += changes;
            if (busy is { Factories: 0, Changes: 0 })
            {
                _busyKeys.Remove(key);
            }
        }
    }

    /// <summary>The state of a cache key while a factory or change for it is running.</summary>
    private sealed class BusyKey
    {
        public int Factories { get; set; }

        public int Changes { get; set; }

        public long Invalidated { get; set; }
    }
}
