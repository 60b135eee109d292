namespace NodeGroups.Storage;

/// <summary>The two files of a data folder. One takes the changes, and the other is empty but during a switch. Not
/// thread-safe.</summary>
/// <remarks>Entries merge in any order, and a file is emptied only when the other has everything. So the two together
/// have the state, wherever a process ends.</remarks>
internal sealed class FilePair
{
    private ValueFile _active;
    private ValueFile _spare;
    private bool _isPrepared;

    public FilePair(ValueFile first, ValueFile second) =>
        (_active, _spare) = second.HasContent && (!first.HasContent || second.Length > first.Length)
            ? (second, first)
            : (first, second);

    /// <summary>Gets the size of the file that takes the changes.</summary>
    public long Length => _active.Length;

    /// <summary>Gets whether a switch was interrupted.</summary>
    public bool IsSwitching => _spare.HasContent;

    /// <summary>Gets whether a file has more than a header.</summary>
    public bool HasContent => _active.HasContent || _spare.HasContent;

    /// <inheritdoc cref="ValueFile.IsDisturbed"/>
    public bool IsDisturbed => _active.IsDisturbed || _spare.IsDisturbed;

    /// <summary>Adds lines. At first, this also gives new files their headers and removes a line that is cut
    /// off.</summary>
    /// <param name="lines">The lines.</param>
    /// <param name="checksBoth">Whether to check also a file that gets no line, which would slow writes down.</param>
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
        // A target that was not empty still has its old lines, which only a second switch removes.
        for (int left = IsSwitching ? 2 : 1; left > 0; left--)
        {
            await _spare.AppendAsync(state).ConfigureAwait(false);
            (_active, _spare) = (_spare, _active);
            await _spare.EmptyAsync().ConfigureAwait(false);
        }
    }
}
