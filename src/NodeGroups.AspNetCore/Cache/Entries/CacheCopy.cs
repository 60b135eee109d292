using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Caching;

/// <summary>An instance's copy of the cache: its entries, and how far it has each writer's changes.</summary>
/// <param name="self">This instance.</param>
/// <param name="bytesLimit">The most memory of the entries.</param>
/// <param name="calendar">The application's clock, which decides stamps and expiry.</param>
internal sealed class CacheCopy(NodeId self, long bytesLimit, TimeProvider calendar)
{
    private static readonly TimeSpan s_sweepInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_sweepIntervalWhenFull = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeId, long> _known = [];
    private long _lastNumber;
    private TimeSpan _sweptAt;
    private TimeSpan _tidiedAt;

    public NodeId Self => self;

    public EntryLog Log { get; } = new(bytesLimit);

    /// <summary>Gets the number up to which this copy has had each change of a writer, or one that beats it.</summary>
    public IReadOnlyDictionary<NodeId, long> Known => _known;

    /// <summary>Gets the number of this instance's latest change.</summary>
    public long Written => _known.GetValueOrDefault(self);

    private long Date => calendar.GetUtcNow().UtcTicks;

    /// <summary>Returns the value of a key, and renews a sliding entry if that is due.</summary>
    public byte[]? Read(string key, TimeSpan now, out bool isRenewed)
    {
        isRenewed = false;
        long date = Date;
        if (Log.Find(key) is not { Value: { } value, Version: var version } || version.Expiry.At <= date)
        {
            return null;
        }

        if (version.Expiry.NeedsRenewal(date))
        {
            Change(key, value, version with { Expiry = version.Expiry.Renew(date) }, now);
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
        long stamp = Math.Max(date, (Log.Find(key)?.Version.Stamp ?? 0) + 1);
        Change(key, value, new EntryVersion(stamp, self.Low, expiry), now);
    }

    public void Merge(CacheEntry entry, TimeSpan now)
    {
        entry.OwnNumber = entry.Writer == self ? entry.Number : 0;
        Log.Merge(entry);
        if (Log.IsOverLimit && now - _sweptAt >= s_sweepIntervalWhenFull)
        {
            Sweep(now);
        }

        Log.EvictToLimit();
    }

    /// <summary>Records that this copy has all changes of a writer up to a number.</summary>
    public void Learn(NodeId writer, long number)
    {
        if (number > _known.GetValueOrDefault(writer))
        {
            _known[writer] = number;
        }
    }

    /// <summary>Frees expired entries and old marks if that is due, and forgets departed writers with their last
    /// entry.</summary>
    /// <returns>Whether it was due.</returns>
    public bool TryTidy(TimeSpan now, IEnumerable<NodeId> present)
    {
        if (now - _tidiedAt < s_sweepInterval)
        {
            return false;
        }

        _tidiedAt = now;
        Sweep(now);
        HashSet<NodeId> needed = [self, .. present, .. Log.Entries.Select(static entry => entry.Writer)];
        foreach (NodeId writer in _known.Keys.Where(writer => !needed.Contains(writer)))
        {
            _known.Remove(writer);
        }

        return true;
    }

    public void Clear()
    {
        Log.Clear();
        _known.Clear();
    }

    private void Sweep(TimeSpan now)
    {
        _sweptAt = now;
        Log.Sweep(now, Date);
    }

    private void Change(string key, byte[]? value, EntryVersion version, TimeSpan now)
    {
        CacheEntry entry = new()
        {
            Key = key,
            Value = value,
            Version = version,
            Writer = self,
            Number = ++_lastNumber,
            ChangedAt = now,
        };
        if (value is not null && !Log.CanHold(entry))
        {
            throw new InvalidOperationException(
                $"The cache cannot make room for {value.Length} bytes within its BytesLimit of {bytesLimit}. Raise the limit.");
        }

        Merge(entry, now);
        Learn(self, entry.Number);
    }
}
