using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>One group's shared values and tombstones in a data folder, including the entries that still have to be
/// written. Not thread-safe.</summary>
/// <remarks>
/// A <see cref="ValueTable"/> is unsuitable, because it refuses values beyond its limits, and prunes tombstones
/// immediately. Here a tombstone must be written before it is pruned, or the files could keep the removed value without
/// its tombstone.
/// </remarks>
internal sealed class StoredGroup(GroupName name)
{
    private readonly Dictionary<EntryKey, ValueEntry> _entries = [];
    private readonly HashSet<ValueEntry> _unwritten = [];
    private readonly SortedSet<ValueEntry> _tombstones = new(Comparer<ValueEntry>.Create(ByAge));
    private ulong _prunedStamp;
    private ulong _writtenPrunedStamp;
    private LineageLine? _lineage;
    private ulong _writtenRevision;

    public int Count => _entries.Count;

    /// <summary>Gets the size of the entries' lines.</summary>
    public long Bytes { get; private set; }

    public int UnwrittenCount => _unwritten.Count;

    public bool IsWritten =>
        _unwritten.Count == 0 && _writtenPrunedStamp == _prunedStamp && IsLineageWritten && !HasOutdatedLines;

    /// <summary>Gets or sets whether the files still contain discarded lines of this group. Until they are gone, no new
    /// line may be added: after a crash, its stamp would make the discarded lines look current.</summary>
    public bool HasOutdatedLines { get; set; }

    /// <summary>Gets or sets whether the latest backup of the files contains all entries of this group.</summary>
    public bool IsBackedUp { get; set; }

    /// <summary>Gets or sets the lines that were not discarded. They are written by the switch that removes the
    /// discarded lines.</summary>
    public List<StoredLine> KeptLines { get; set; } = [];

    private bool IsLineageWritten => _lineage is null || _lineage.Revision == _writtenRevision;

    /// <param name="entry">An entry, which is ignored unless it is the newest of its key.</param>
    /// <param name="isWritten">Whether it comes from the files.</param>
    public void Merge(ValueEntry entry, bool isWritten)
    {
        if (_entries.TryGetValue(entry.Key, out ValueEntry? known))
        {
            if (!entry.Beats(known))
            {
                return;
            }

            Remove(known);
        }

        _entries.Add(entry.Key, entry);
        Bytes += LineWriter.SizeOf(name, entry);
        IsBackedUp = false;
        if (entry.IsTombstone)
        {
            _tombstones.Add(entry);
        }

        if (!isWritten)
        {
            _unwritten.Add(entry);
        }
    }

    /// <summary>Raises <see cref="ValueTable.PrunedStamp"/>.</summary>
    public void RaisePrunedStamp(ulong stamp) => _prunedStamp = Math.Max(_prunedStamp, stamp);

    public void SetLineage(ValueLineage lineage)
    {
        if (lineage.Hash != (_lineage?.Lineage ?? ValueLineage.Empty).Hash)
        {
            _lineage = new LineageLine(name, (_lineage?.Revision ?? 0) + 1, lineage);
        }
    }

    /// <summary>Loads a lineage that was read from the files.</summary>
    public void Load(LineageLine line)
    {
        if (line.Revision > _writtenRevision)
        {
            (_lineage, _writtenRevision) = (line, line.Revision);
        }
    }

    public StoredValues Read()
    {
        ulong newest = _entries.Values.Select(static entry => entry.Stamp).DefaultIfEmpty().Max();
        return new(
            [.. _entries.Values.OrderBy(static entry => entry.Key)],
            newest,
            _prunedStamp,
            _lineage?.Lineage.EndAt(newest));
    }

    /// <summary>Returns the group without the entries up to a stamp.</summary>
    public StoredGroup Discard(ulong upTo)
    {
        StoredGroup rest = new(name) { HasOutdatedLines = true };
        foreach (ValueEntry entry in _entries.Values.Where(entry => entry.Stamp > upTo))
        {
            rest.Merge(entry, isWritten: false);
        }

        if (rest.Count > 0)
        {
            // The remaining entries cover no complete era, so their lineage is empty. With a null lineage, only their
            // stamps would be used to decide whether they are outdated.
            rest._lineage = new LineageLine(name, Revision: 1, ValueLineage.Empty);
            rest.KeptLines = rest.ToLines(isWhole: true);
        }

        return rest;
    }

    /// <summary>Returns the lines to write, oldest first. A folder's age is determined by its newest stamp, so an
    /// interrupted write must not store that stamp without the earlier tombstones.</summary>
    /// <param name="isWhole">Whether to include lines that are already written.</param>
    public List<StoredLine> ToLines(bool isWhole)
    {
        IEnumerable<ValueEntry> entries = isWhole ? _entries.Values : _unwritten;
        List<StoredLine> lines = [.. entries.Order(_tombstones.Comparer).Select(entry => new EntryLine(name, entry))];
        if (_prunedStamp > (isWhole ? 0 : _writtenPrunedStamp))
        {
            lines.Add(new ForgottenLine(name, _prunedStamp));
        }

        if (_lineage is not null && (isWhole || !IsLineageWritten))
        {
            lines.Add(_lineage);
        }

        return lines;
    }

    /// <summary>Records that the files have a line.</summary>
    public void OnWritten(StoredLine line)
    {
        if (line is EntryLine written)
        {
            _unwritten.Remove(written.Entry);
        }
        else if (line is ForgottenLine forgotten)
        {
            _writtenPrunedStamp = Math.Max(_writtenPrunedStamp, forgotten.Stamp);
        }
        else if (line is LineageLine lineage)
        {
            _writtenRevision = lineage.Revision;
        }
    }

    /// <summary>Prunes the oldest tombstones.</summary>
    /// <param name="limit">The number to keep.</param>
    /// <param name="keepsUnwritten">Whether to stop at a tombstone that the files lack.</param>
    public void PruneTombstones(int limit, bool keepsUnwritten)
    {
        while (_tombstones.Count > limit
            && _tombstones.Min is { } oldest
            && !(keepsUnwritten && _unwritten.Contains(oldest)))
        {
            Remove(oldest);
            RaisePrunedStamp(oldest.Stamp);
        }
    }

    private static int ByAge(ValueEntry left, ValueEntry right) =>
        left.Stamp != right.Stamp ? left.Stamp.CompareTo(right.Stamp) : left.Key.CompareTo(right.Key);

    private void Remove(ValueEntry entry)
    {
        _entries.Remove(entry.Key);
        _unwritten.Remove(entry);
        _tombstones.Remove(entry);
        Bytes -= LineWriter.SizeOf(name, entry);
    }
}
