using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>What became of some entries.</summary>
/// <param name="Taken">The number that have changed the copy.</param>
/// <param name="Refused">The number that the copy lacks, although they are newer.</param>
internal readonly record struct MergeCounts(int Taken, int Refused)
{
    public MergeCounts Add(MergeCounts other) => new(Taken + other.Taken, Refused + other.Refused);
}

/// <summary>This node's copy of a group's entries. It tells watchers and the store of each change.
/// Thread-safe.</summary>
/// <param name="group">The group.</param>
/// <param name="store">The node's store; null for none.</param>
/// <param name="report">The node's counts and log.</param>
internal sealed class ValueCopy(GroupName group, IValueStore? store, ValueReport report)
{
    private static readonly Task<bool> s_notStored = Task.FromResult(false);

    private readonly Lock _lock = new();
    private readonly ValueTable _table = new();
    private readonly List<KeyWatcher> _watchers = [];
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>What the store had at the start; null without a store, and after <see cref="AdmitStored"/>.</summary>
    private StoredValues? _loaded = store?.Read(group);

    /// <summary>The keys that gossip has brought before <see cref="AdmitStored"/>; null afterwards.</summary>
    private List<EntryKey>? _earlyGossip = [];
    private volatile ValueLineage _lineage = ValueLineage.Empty;
    private long _version;
    private volatile bool _hasFirstCopy;
    private volatile bool _isOverfull;
    private volatile bool _isClosed;

    public GroupName Group => group;

    public ValueReport Report => report;

    /// <summary>Gets whether a complete member has given this node its entries, or this node was the first.</summary>
    public bool HasFirstCopy => _hasFirstCopy;

    /// <inheritdoc cref="ISharedValues{T}.IsComplete"/>
    public bool IsComplete => _hasFirstCopy && !_isOverfull && !_isClosed;

    public bool IsClosed => _isClosed;

    /// <summary>Gets a task that completes with the first copy, or when this one is closed.</summary>
    public Task Settled => _settled.Task;

    /// <summary>Gets a number that grows with each change of a value.</summary>
    public long Version => Volatile.Read(ref _version);

    /// <summary>Gets whether there is no entry, not even a mark or a member's tags.</summary>
    public bool IsEmpty => _table.Count == 0;

    /// <summary>Gets the greatest stamp in the store as the node found it, which decides whose entries start a group
    /// that has no complete member.</summary>
    public ulong NewestStored { get; } = store?.Read(group).Newest ?? 0;

    /// <summary>Gets the greatest stamp of a dropped mark that this node knows of.</summary>
    public ulong Forgotten
    {
        get
        {
            lock (_lock)
            {
                return Math.Max(_table.Forgotten, _loaded?.Forgotten ?? 0);
            }
        }
    }

    /// <summary>Gets the writes that this copy has had.</summary>
    public ValueLineage Lineage => _lineage;

    /// <summary>Gets the lineage that goes with <see cref="Forgotten"/>: also that of stored entries which wait for
    /// <see cref="AdmitStored"/>. It is null if these have none.</summary>
    public ValueLineage? LineageWithStored
    {
        get
        {
            lock (_lock)
            {
                return _loaded is { Entries.Count: > 0 } loaded ? loaded.Lineage?.Merge(_lineage) : _lineage;
            }
        }
    }

    public ValueEntry? Find(in EntryKey key) => _table.Find(key);

    /// <summary>Reads the table while it does not change.</summary>
    /// <param name="read">Returns nothing that changes with the table.</param>
    public T Read<T>(Func<ValueTable, T> read)
    {
        lock (_lock)
        {
            return read(_table);
        }
    }

    /// <summary>Returns the values of a map, in the order of their keys.</summary>
    public ValueEntry[] ReadMap(string map)
    {
        ValueEntry[] values =
            Read(table => table.Entries.Where(entry => !entry.IsMark && entry.Key.Map == map).ToArray());
        Array.Sort(values, static (left, right) => string.CompareOrdinal(left.Key.Key, right.Key.Key));
        return values;
    }

    /// <summary>Makes a write of this node.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value; null for a removal.</param>
    /// <param name="writer">This node.</param>
    /// <param name="now">The time of this node's wall clock.</param>
    /// <exception cref="ValuesFullException">The group has no room.</exception>
    /// <exception cref="InvalidOperationException">This copy is closed.</exception>
    public ValueEntry Write(in EntryKey key, byte[]? value, NodeId writer, DateTimeOffset now)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                throw new InvalidOperationException(
                    $"This node has left the group '{group}'. Join the group again, and then call GetValuesAsync.");
            }

            ValueEntry entry = new(key, _table.NextStamp(key, now, isRemoval: value is null), writer, value);
            if (!_table.HasRoomFor(entry, factor: 1))
            {
                report.OnRefused(ValueRefusal.Full);
                throw new ValuesFullException(FormattableString.Invariant(
                    $"The group '{group}' has {_table.ValueCount:N0} values with {_table.ValueBytes:N0} bytes, ")
                    + "and the limits are 16,384 values and 16 MiB. Remove some values first.");
            }

            Merge([entry]);
            return entry;
        }
    }

    /// <summary>Takes the newer ones of valid entries.</summary>
    public MergeCounts Merge(IReadOnlyList<ValueEntry> entries)
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return new MergeCounts(Taken: 0, Refused: entries.Count);
            }

            List<ValueEntry> taken = [];
            int refused = 0;
            foreach (ValueEntry entry in entries)
            {
                switch (_table.Merge(entry))
                {
                    case MergeResult.Taken:
                        taken.Add(entry);
                        break;
                    case MergeResult.Refused:
                        refused++;
                        break;
                }
            }

            if (refused > 0)
            {
                report.OnOverfull(group, refused, isFirst: !_isOverfull);
                _isOverfull = true;
            }

            Announce(taken.FindAll(static entry => !entry.Key.IsTags));
            return new MergeCounts(taken.Count, refused);
        }
    }

    /// <summary>Takes gossiped entries, but no value whose removal may be forgotten: members send old messages to a
    /// node that joins. If such a value still exists, a comparison brings it.</summary>
    /// <param name="entries">The entries. Those that are not taken may be removed from the list.</param>
    public MergeCounts MergeGossip(List<ValueEntry> entries)
    {
        lock (_lock)
        {
            entries.RemoveAll(entry => entry.Stamp <= _table.Forgotten && IsNewValue(entry));
            if (_earlyGossip is { Count: < ValueLimits.Values })
            {
                _earlyGossip.AddRange(entries.FindAll(IsNewValue).ConvertAll(static entry => entry.Key));
            }

            return Merge(entries);
        }

        bool IsNewValue(ValueEntry entry) => !entry.IsMark && _table.Find(entry.Key) is null;
    }

    /// <summary>Deletes the tags of a member that is gone.</summary>
    public void RemoveTags(in EntryKey key)
    {
        lock (_lock)
        {
            _table.Remove(key);
        }
    }

    /// <summary>Adopts the <see cref="ValueTable.Forgotten"/> of a member with which this copy is compared.</summary>
    public void Forget(ulong stamp)
    {
        lock (_lock)
        {
            if (_hasFirstCopy && stamp > _table.Forgotten && !_table.HasMark(stamp))
            {
                WarnOfMissedRemovals(_table.Entries, stamp);
            }

            // Also without a change: the member may come to share an era that is not stored yet.
            _table.Forget(stamp);
            _ = Store([]);
        }
    }

    /// <summary>Adopts the lineage of a member all of whose entries this copy has got.</summary>
    public void Inherit(ValueLineage lineage)
    {
        lock (_lock)
        {
            _lineage = _lineage.Merge(lineage);
            _ = Store([]);
        }
    }

    /// <summary>Waits for the store.</summary>
    /// <returns>Whether all changes so far are stored.</returns>
    public Task<bool> FlushAsync()
    {
        lock (_lock)
        {
            return Store([]);
        }
    }

    /// <summary>Takes the entries that the store had at the start, but for outdated ones: they would bring removed
    /// values back. So would early gossip, which <see cref="MergeGossip"/> could not judge yet.</summary>
    /// <param name="forgotten">The greatest stamp of a mark that the other members have dropped.</param>
    /// <param name="members">Their lineage; null for 0.1.1443.</param>
    /// <returns>Whether there were entries to decide about.</returns>
    public bool AdmitStored(ulong forgotten, ValueLineage? members)
    {
        lock (_lock)
        {
            bool hasDropped = _earlyGossip is { Count: > 0 } early && DropValues(early, forgotten);
            _earlyGossip = null;
            if (store is null || _loaded is not { } loaded || _isClosed)
            {
                return hasDropped;
            }

            // What came meanwhile was not stored: its stamps would have made an outdated store look new.
            List<ValueEntry> unstored =
                [.. _table.Read(ulong.MaxValue, after: null).Where(static entry => !entry.Key.IsTags)];
            ulong outdated = loaded.FindOutdated(forgotten, members);
            List<ValueEntry> kept = [.. loaded.Entries.Where(entry => entry.Stamp > outdated)];
            if (kept.Count < loaded.Entries.Count)
            {
                ValueLog.FolderOutdated(report.Logger, group, loaded.Entries.Count - kept.Count);
                store.Discard(group, outdated);
            }

            if (loaded.HasMissed(forgotten))
            {
                WarnOfMissedRemovals(kept, forgotten);
            }

            if (Merge(kept).Refused == 0 && kept.Count == loaded.Entries.Count && loaded.Lineage is { } stored)
            {
                _lineage = _lineage.Merge(stored);
            }

            _loaded = null;
            _table.Forget(Math.Max(forgotten, loaded.Forgotten));
            _ = Store(unstored);
            return hasDropped || loaded.Entries.Count > 0;
        }
    }

    /// <param name="era">A random id, in case no member has given this copy an open era.</param>
    public void OnFirstCopy(ulong era)
    {
        lock (_lock)
        {
            // Not stored yet: a start without writes or members must not make the folder look unknown to them.
            _lineage = _lineage.EnsureOpen(era);
        }

        _hasFirstCopy = true;
        _settled.TrySetResult();
    }

    /// <summary>Records that this copy has all entries of another. Within the limits, that one has refused
    /// none.</summary>
    public void OnCaughtUp()
    {
        lock (_lock)
        {
            _isOverfull &= _table.ValueCount > ValueLimits.Values || _table.ValueBytes > ValueLimits.Bytes;
        }
    }

    /// <summary>Starts to collect the keys of a map that change, beginning with those that have a value.</summary>
    public KeyWatcher Watch(string map)
    {
        KeyWatcher watcher = new(map, Unwatch);
        lock (_lock)
        {
            foreach (ValueEntry entry in ReadMap(map))
            {
                watcher.Offer(entry.Key);
            }

            if (_isClosed)
            {
                watcher.End();
            }
            else
            {
                _watchers.Add(watcher);
            }
        }

        return watcher;
    }

    /// <summary>Accepts no more changes and ends the watchers, because the node has left the group.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            _watchers.ForEach(static watcher => watcher.End());
            _watchers.Clear();
        }

        _settled.TrySetResult();
    }

    private void Unwatch(KeyWatcher watcher)
    {
        lock (_lock)
        {
            _watchers.Remove(watcher);
        }
    }

    private bool DropValues(List<EntryKey> keys, ulong upTo)
    {
        List<ValueEntry> dropped =
            [.. keys.Select(key => Find(key)).OfType<ValueEntry>().Where(one => !one.IsMark && one.Stamp <= upTo)];
        dropped.ForEach(entry => _table.Remove(entry.Key));

        // This stores nothing, as the store's own entries are not admitted yet.
        Announce(dropped);
        return dropped.Count > 0;
    }

    private void WarnOfMissedRemovals(IEnumerable<ValueEntry> entries, ulong forgotten)
    {
        if (entries.Count(entry => !entry.IsMark && !entry.Key.IsTags && entry.Stamp <= forgotten) is > 0 and int count)
        {
            report.OnMissedRemovals(group, count);
        }
    }

    private void Announce(List<ValueEntry> changes)
    {
        if (changes.Count == 0)
        {
            return;
        }

        Interlocked.Increment(ref _version);
        foreach (KeyWatcher watcher in _watchers)
        {
            changes.ForEach(change => watcher.Offer(change.Key));
        }

        _ = Store(changes);
    }

    private Task<bool> Store(IReadOnlyList<ValueEntry> entries) =>
        store is not null && _loaded is null
            ? store.AppendAsync(group, entries, _table.Forgotten, _lineage)
            : s_notStored;
}
