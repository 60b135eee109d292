namespace NodeGroups.Caching;

/// <summary>
/// Builds one response (a page) for a new instance that is fetching its initial copy of the distributed cache from this
/// instance, the source.
/// </summary>
/// <remarks>The source may exit during the copy, so the most important entries go first. A forward pass sends removals,
/// records of removed tags, and all changes since the copy started. A backward pass sends the rest, newest
/// first.</remarks>
/// <param name="log">The source's log.</param>
/// <param name="page">The page to fill.</param>
/// <param name="pull">The request, which has a <see cref="Pull.CopyCursor"/>.</param>
/// <param name="isKnown">Returns whether the new instance already has a given entry.</param>
internal sealed class FirstCopy(EntryLog log, PageBuilder page, Pull pull, Func<CacheEntry, bool> isKnown)
{
    private CopyCursor _cursor =
        pull.CopyCursor is { Start: > 0 } place ? place : new CopyCursor(log.End, Forward: 0, TimeSpan.MaxValue, Backward: 0, SplitPosition: 0);

    public Page ReadPage()
    {
        bool isComplete = TryAddForward() && TryAddBackward();

        // The cursor means that nothing before it is needed, so it must not advance until the copy is complete.
        return isComplete ? new Page(page.Parts, log.End, IsComplete: true) : new Page(page.Parts, pull.Cursor, IsComplete: false) { CopyCursor = _cursor };
    }

    private bool GoesForward(CacheEntry entry) => entry.Position > _cursor.Start || entry.IsPinned || entry.Version.Expiry == default;

    private bool TryAddForward()
    {
        foreach (CacheEntry entry in log.After(_cursor.Forward).Where(GoesForward))
        {
            if (!TryAdd(entry))
            {
                return false;
            }

            _cursor = _cursor with { Forward = entry.Position };
        }

        _cursor = _cursor with { Forward = log.End };
        return true;
    }

    private bool TryAddBackward()
    {
        foreach (CacheEntry entry in log.OlderThan(_cursor.ChangedAt, _cursor.Backward).Where(entry => !GoesForward(entry)))
        {
            if (!TryAdd(entry))
            {
                return false;
            }

            _cursor = _cursor with { ChangedAt = entry.ChangedAt, Backward = entry.Position };
        }

        return true;
    }

    private bool TryAdd(CacheEntry entry)
    {
        if (isKnown(entry) || page.TryAdd(entry, entry.Position == _cursor.SplitPosition ? pull.Offset : 0))
        {
            return true;
        }

        _cursor = _cursor with { SplitPosition = entry.Position };
        return false;
    }
}

/// <summary>The continuation token of a new instance's initial copy of the cache (<see cref="FirstCopy"/>). The new
/// instance only echoes it. The default value starts a copy.</summary>
/// <param name="Start">Where the log of the source, which sends the copy, ended when the copy started.</param>
/// <param name="Forward">The log position that the first (forward) pass has reached.</param>
/// <param name="ChangedAt">When the last entry of the second (backward) pass was changed, as an uptime of the
/// source.</param>
/// <param name="Backward">The position of that entry.</param>
/// <param name="SplitPosition">The position of the entry that did not fit into the last response.
/// <see cref="Pull.Offset"/> refers to its value.</param>
internal readonly record struct CopyCursor(
    long Start, long Forward, TimeSpan ChangedAt, long Backward, long SplitPosition);
