using System.Text;
using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>The lines of shared values that are written to a data folder's file in one operation.</summary>
/// <param name="Lines">All lines to write.</param>
/// <param name="Groups">The lines of each group, which are marked as written afterwards.</param>
/// <param name="Omitted">The groups whose new lines must wait for the next batch, because this batch first removes
/// their outdated lines from the files.</param>
internal sealed record Batch(
    IReadOnlyList<StoredLine> Lines,
    IReadOnlyList<(StoredGroup Group, List<StoredLine> Lines)> Groups,
    IReadOnlyList<StoredGroup> Omitted);

/// <summary>The in-memory image of a data folder: the entries of all groups, including those that still have to be
/// written. Not thread-safe.</summary>
internal sealed class FolderState(StoreLimits limits)
{
    /// <summary>The factor by which a group may exceed its tombstone limit while the tombstones cannot be
    /// written.</summary>
    private const int UnwrittenTombstonesFactor = 4;

    private readonly SortedDictionary<GroupName, StoredGroup> _groups = [];
    private readonly SortedSet<string> _unknownLines = new(StringComparer.Ordinal);
    private long _unknownBytes;

    public int Count => _groups.Values.Sum(static group => group.Count);

    /// <summary>Gets the size of the lines, excluding headers, lineages and the stamps of pruned tombstones.</summary>
    public long Bytes => _unknownBytes + _groups.Values.Sum(static group => group.Bytes);

    public IEnumerable<GroupName> Groups => _groups.Keys;

    public bool HasUnknownLines => _unknownLines.Count > 0;

    public int UnwrittenCount => _groups.Values.Sum(static group => group.UnwrittenCount);

    public bool IsWritten => _groups.Values.All(static group => group.IsWritten);

    public bool HasOutdatedLines => _groups.Values.Any(static group => group.HasOutdatedLines);

    /// <summary>Loads a line that was read from the files.</summary>
    public void Load(StoredLine line)
    {
        if (line is EntryLine entry)
        {
            GetOrAdd(entry.Group).Merge(entry.Entry, isWritten: true);
        }
        else if (line is ForgottenLine prunedStamp)
        {
            GetOrAdd(prunedStamp.Group).RaisePrunedStamp(prunedStamp.Stamp);
            GetOrAdd(prunedStamp.Group).OnWritten(line);
        }
        else if (line is LineageLine lineage)
        {
            GetOrAdd(lineage.Group).Load(lineage);
        }

        if ((line as UnknownLine ?? (line as ForgottenLine)?.Later) is { } later && _unknownLines.Add(later.Json))
        {
            _unknownBytes += LineWriter.PrefixBytes + Encoding.UTF8.GetByteCount(later.Json) + 1;
        }
    }

    public StoredValues Read(GroupName group) =>
        _groups.GetValueOrDefault(group)?.Read() ?? new StoredValues([], Newest: 0, PrunedStamp: 0);

    /// <summary>Adds entries that have to be written.</summary>
    public void Add(GroupName name, IReadOnlyList<ValueEntry> entries, ulong prunedStamp, ValueLineage? lineage)
    {
        if (entries.Count == 0 && prunedStamp == 0 && !_groups.ContainsKey(name))
        {
            return;
        }

        StoredGroup group = GetOrAdd(name);
        foreach (ValueEntry entry in entries)
        {
            group.Merge(entry, isWritten: false);
        }

        if (lineage is not null)
        {
            group.SetLineage(lineage);
        }

        group.RaisePrunedStamp(prunedStamp);
        group.PruneTombstones(UnwrittenTombstonesFactor * limits.Tombstones, keepsUnwritten: false);
    }

    /// <summary>Drops a group's entries up to a stamp.</summary>
    /// <returns>Whether the files must be backed up first.</returns>
    public bool Discard(GroupName name, ulong upTo)
    {
        bool needsCopy = _groups.GetValueOrDefault(name) is { IsBackedUp: false };
        _groups[name] = GetOrAdd(name).Discard(upTo);
        return needsCopy;
    }

    public bool Forget(GroupName name) => _groups.Remove(name);

    /// <summary>Records that the files will be backed up before they change, so that one backup serves several outdated
    /// groups.</summary>
    public void OnBackingUp()
    {
        foreach (StoredGroup group in _groups.Values)
        {
            group.IsBackedUp = group.UnwrittenCount == 0;
        }
    }

    /// <param name="isWhole">Whether the batch replaces the files' lines. It must if some are outdated.</param>
    public Batch CreateBatch(bool isWhole)
    {
        (StoredGroup Group, List<StoredLine> Lines)[] groups =
        [
            .. _groups.Values.Where(group => !group.HasOutdatedLines && (isWhole || !group.IsWritten))
                .Select(group => (group, group.ToLines(isWhole))),
        ];
        IEnumerable<StoredLine> later = isWhole ? _unknownLines.Select(static json => new UnknownLine(json)) : [];
        StoredGroup[] omitted = [.. _groups.Values.Where(static group => group.HasOutdatedLines)];
        IEnumerable<StoredLine> spared = omitted.SelectMany(static group => group.KeptLines);
        return new Batch([.. groups.SelectMany(static part => part.Lines), .. spared, .. later], groups, omitted);
    }

    public void OnWritten(Batch batch)
    {
        foreach ((StoredGroup group, List<StoredLine> lines) in batch.Groups)
        {
            lines.ForEach(group.OnWritten);
        }

        foreach (StoredGroup group in batch.Omitted)
        {
            group.HasOutdatedLines = false;
            group.KeptLines = [];
        }

        // Prune only now that one file has both the tombstones and their values, so that a switch drops them together.
        foreach (StoredGroup group in _groups.Values)
        {
            group.PruneTombstones(limits.Tombstones, keepsUnwritten: true);
        }
    }

    private StoredGroup GetOrAdd(GroupName name) =>
        _groups.TryGetValue(name, out StoredGroup? group) ? group : _groups[name] = new StoredGroup(name);
}
