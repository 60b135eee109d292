namespace NodeGroups.Storage;

/// <summary>The two files in which a data folder stores shared values. Changes are appended to the active file. Not
/// thread-safe.</summary>
/// <remarks>
/// Compaction must survive a crash. So a <i>switch</i> writes the whole state to the spare file, makes that file
/// active, and only then empties the other file. Entries merge in any order, so the two files together always contain
/// the state.
/// </remarks>
internal sealed class FilePair
{
    private ValueFile _active;
    private ValueFile _spare;
    private bool _isPrepared;

    public FilePair(ValueFile first, ValueFile second) =>
        (_active, _spare) = second.HasContent && (!first.HasContent || second.Length > first.Length)
            ? (second, first)
            : (first, second);

    /// <summary>Gets the size of the active file.</summary>
    public long Length => _active.Length;

    /// <summary>Gets whether a switch was interrupted.</summary>
    public bool IsSwitching => _spare.HasContent;

    /// <summary>Gets whether a file has more than a header.</summary>
    public bool HasContent => _active.HasContent || _spare.HasContent;

    /// <inheritdoc cref="ValueFile.IsChangedExternally"/>
    public bool IsChangedExternally => _active.IsChangedExternally || _spare.IsChangedExternally;

    /// <summary>Appends lines. The first call also writes the headers of new files, and removes an incomplete last
    /// line.</summary>
    /// <param name="lines">The lines.</param>
    /// <param name="checksBoth">Whether to also check files that receive no lines, which is too slow for every
    /// write.</param>
    public async Task AppendAsync(IReadOnlyList<StoredLine> lines, bool checksBoth)
    {
        checksBoth |= !_isPrepared;
        if (checksBoth)
        {
            await _spare.AppendAsync([]).ConfigureAwait(false);
        }

        if (checksBoth || lines.Count > 0)
        {
            await _active.AppendAsync(lines).ConfigureAwait(false);
        }

        _isPrepared = true;
    }

    /// <summary>Replaces all lines of both files.</summary>
    public async Task SwitchAsync(IReadOnlyList<StoredLine> state)
    {
        // After an interrupted switch, the spare file still has old lines, which only a second switch removes.
        for (int left = IsSwitching ? 2 : 1; left > 0; left--)
        {
            await _spare.AppendAsync(state).ConfigureAwait(false);
            (_active, _spare) = (_spare, _active);
            await _spare.EmptyAsync().ConfigureAwait(false);
        }
    }
}
