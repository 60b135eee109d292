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

    public int Count => _entries.Count;

    /// <summary>Gets the size of the entries' lines.</summary>
    public long Bytes { get; private set; }

    public int UnwrittenCount => _unwritten.Count;

    public bool IsWritten => _unwritten.Count == 0 && _writtenForgotten == _forgotten && !HasOutdatedLines;

    /// <summary>Gets or sets whether the files still have discarded lines of the group. No new one may stand beside
    /// them: after a crash, its stamp would make them pass for current.</summary>
    public bool HasOutdatedLines { get; set; }

    /// <summary>Gets or sets whether the latest copy of the files has all entries.</summary>
    public bool IsAside { get; set; }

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

    public StoredValues Read() => new(
        [.. _entries.Values.OrderBy(static entry => entry.Key)],
        _entries.Values.Select(static entry => entry.Stamp).DefaultIfEmpty().Max(),
        _forgotten);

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
