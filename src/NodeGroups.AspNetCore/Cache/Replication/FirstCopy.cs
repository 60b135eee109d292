namespace NodeGroups.Caching;

/// <summary>Reads one page of a new instance's copy, in such an order that it lacks only what has been idle longest if its source
/// ends. First come the removals and the records of tags, and all changes since the copy began. The other entries follow, from the
/// youngest to the oldest.</summary>
/// <param name="log">The source's log.</param>
/// <param name="page">The page to fill.</param>
/// <param name="pull">The pull, which has a <see cref="Pull.Place"/>.</param>
/// <param name="isKnown">Tells whether the follower has an entry from another source.</param>
internal sealed class FirstCopy(EntryLog log, PageBuilder page, Pull pull, Func<CacheEntry, bool> isKnown)
{
    private CopyPlace _place =
        pull.Place is { Start: > 0 } place ? place : new CopyPlace(log.End, Forward: 0, TimeSpan.MaxValue, Backward: 0, Cut: 0);

    public Page ReadPage()
    {
        bool isComplete = TryAddForward() && TryAddBackward();

        // The cursor says that nothing before it is needed, so it stays until the copy is complete.
        return isComplete ? new Page(page.Parts, log.End, IsComplete: true) : new Page(page.Parts, pull.Cursor, IsComplete: false) { Place = _place };
    }

    private bool GoesForward(CacheEntry entry) => entry.Position > _place.Start || entry.IsPinned || entry.Version.Expiry == default;

    private bool TryAddForward()
    {
        foreach (CacheEntry entry in log.After(_place.Forward).Where(GoesForward))
        {
            if (!TryAdd(entry))
            {
                return false;
            }

            _place = _place with { Forward = entry.Position };
        }

        _place = _place with { Forward = log.End };
        return true;
    }

    private bool TryAddBackward()
    {
        foreach (CacheEntry entry in log.OlderThan(_place.ChangedAt, _place.Backward).Where(entry => !GoesForward(entry)))
        {
            if (!TryAdd(entry))
            {
                return false;
            }

            _place = _place with { ChangedAt = entry.ChangedAt, Backward = entry.Position };
        }

        return true;
    }

    private bool TryAdd(CacheEntry entry)
    {
        if (isKnown(entry) || page.TryAdd(entry, entry.Position == _place.Cut ? pull.Offset : 0))
        {
            return true;
        }

        _place = _place with { Cut = entry.Position };
        return false;
    }
}

/// <summary>How far a <see cref="FirstCopy"/> has come. The new instance only sends it back. The default asks for one.</summary>
/// <param name="Start">The end of the source's log when the copy began.</param>
/// <param name="Forward">The position up to which the removals, records and new changes are sent.</param>
/// <param name="ChangedAt">The time of the oldest other entry that is sent, as an uptime of the source.</param>
/// <param name="Backward">The position of that entry.</param>
/// <param name="Cut">The position of the entry at which the last page ended, and to which the pull's offset belongs.</param>
internal readonly record struct CopyPlace(long Start, long Forward, TimeSpan ChangedAt, long Backward, long Cut);
