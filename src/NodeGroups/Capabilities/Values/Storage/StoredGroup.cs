using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>What a data folder has, or is to get, of one group. Not thread-safe.</summary>
/// <remarks>It is no <see cref="ValueTable"/>, which refuses values and drops marks as they come. Here a mark has to
/// reach the files first, or they could keep its value without it.</remarks>
internal sealed class StoredGroup(GroupName name)
{
    private readonly Dictionary<EntryKey, ValueEntry> _entries = [];
    private readonly HashSet<ValueEntry> _unwritten = [];
    private readonly SortedSet<ValueEntry> _marks = new(Comparer<ValueEntry>.Create(ByAge));
    private ulong _forgotten;
    private ulong _writtenForgotten;
    private LineageLine? _lineage;
    private ulong _writtenRevision;

    public int Count => _entries.Count;

    /// <summary>Gets the size of the entries' lines.</summary>
    public long Bytes { get; private set; }

    public int UnwrittenCount => _unwritten.Count;

    public bool IsWritten =>
        _unwritten.Count == 0 && _writtenForgotten == _forgotten && IsLineageWritten && !HasOutdatedLines;

    /// <summary>Gets or sets whether the files still have discarded lines of the group. No new one may stand beside
    /// them: after a crash, its stamp would make them pass for current.</summary>
    public bool HasOutdatedLines { get; set; }

    /// <summary>Gets or sets whether the latest copy of the files has all entries.</summary>
    public bool IsAside { get; set; }

    /// <summary>Gets or sets the lines that were not discarded, which the files keep while they lose the
    /// others.</summary>
    public List<StoredLine> Spared { get; set; } = [];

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
        IsAside = false;
        if (entry.IsMark)
        {
            _marks.Add(entry);
        }

        if (!isWritten)
        {
            _unwritten.Add(entry);
        }
    }

    /// <summary>Raises <see cref="ValueTable.Forgotten"/>.</summary>
    public void Forget(ulong stamp) => _forgotten = Math.Max(_forgotten, stamp);

    public void SetLineage(ValueLineage lineage)
    {
        if (lineage.Hash != (_lineage?.Lineage ?? ValueLineage.Empty).Hash)
        {
            _lineage = new LineageLine(name, (_lineage?.Revision ?? 0) + 1, lineage);
        }
    }

    /// <summary>Takes a lineage of the files.</summary>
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
            _forgotten,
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
            // They are no whole era. Without any lineage, they would be judged by their stamps alone.
            rest._lineage = new LineageLine(name, Revision: 1, ValueLineage.Empty);
            rest.Spared = rest.ToLines(isWhole: true);
        }

        return rest;
    }

    /// <summary>Returns the lines to write, the oldest first: a folder is judged by its newest stamp, so an interrupted
    /// write must not leave that without the marks before it.</summary>
    /// <param name="isWhole">Whether to include those that the files have already.</param>
    public List<StoredLine> ToLines(bool isWhole)
    {
        IEnumerable<ValueEntry> entries = isWhole ? _entries.Values : _unwritten;
        List<StoredLine> lines = [.. entries.Order(_marks.Comparer).Select(entry => new EntryLine(name, entry))];
        if (_forgotten > (isWhole ? 0 : _writtenForgotten))
        {
            lines.Add(new ForgottenLine(name, _forgotten));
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
            _writtenForgotten = Math.Max(_writtenForgotten, forgotten.Stamp);
        }
        else if (line is LineageLine lineage)
        {
            _writtenRevision = lineage.Revision;
        }
    }

    /// <summary>Drops the oldest marks.</summary>
    /// <param name="limit">The number to keep.</param>
    /// <param name="keepsUnwritten">Whether to stop at a mark that the files lack.</param>
    public void DropMarks(int limit, bool keepsUnwritten)
    {
        while (_marks.Count > limit && _marks.Min is { } oldest && !(keepsUnwritten && _unwritten.Contains(oldest)))
        {
            Remove(oldest);
            Forget(oldest.Stamp);
        }
    }

    private static int ByAge(ValueEntry left, ValueEntry right) =>
        left.Stamp != right.Stamp ? left.Stamp.CompareTo(right.Stamp) : left.Key.CompareTo(right.Key);

    private void Remove(ValueEntry entry)
    {
        _entries.Remove(entry.Key);
        _unwritten.Remove(entry);
        _marks.Remove(entry);
        Bytes -= LineWriter.SizeOf(name, entry);
    }
}
