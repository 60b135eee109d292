namespace NodeGroups.Caching;

/// <summary>
/// Tracks how far this instance has read one peer's changes to the distributed cache, and merges that peer's responses
/// (pages) into the local copy.
/// </summary>
internal sealed class PeerLogCursor(CacheCopy copy)
{
    /// <summary>The entry whose value has arrived up to <see cref="_offset"/>.</summary>
    private CacheEntry? _unfinished;
    private long _cursor;
    private int _offset;
    private CopyCursor? _copyCursor;
    private bool _isComparisonDue;
    private bool _isStarting;

    /// <summary>Gets whether the last pull got a complete page that still counts.</summary>
    public bool IsInStep { get; private set; }

    /// <summary>Gets when the last pull that got a complete page was sent; null for none.</summary>
    public TimeSpan? CompleteAt { get; private set; }

    /// <summary>Returns the next pull.</summary>
    /// <param name="peers">The progress of the present writers other than this instance.</param>
    /// <param name="isStarting">Whether this instance has yet to get its first copy.</param>
    public Pull StartPull(IEnumerable<WriterProgress> peers, bool isStarting)
    {
        _isStarting = isStarting;
        if (isStarting && _cursor == 0 && CompleteAt is null)
        {
            _copyCursor ??= default(CopyCursor);
        }

        bool isInStep = IsInStep && !_isComparisonDue;
        _isComparisonDue = false;
        IEnumerable<WriterProgress> known = isInStep
            ? peers.Append(new WriterProgress(copy.Self, copy.Written, HasLease: true))
            : peers.Concat(copy.Writers.Known.Select(static one => new WriterProgress(one.Writer, one.Number)));
        return new Pull(_cursor, _offset, isInStep, IsLeaving: false, [.. known.Take(CacheLimits.Writers)]) { CopyCursor = _copyCursor };
    }

    /// <summary>Merges a page into the copy.</summary>
    /// <returns>False if a part does not continue the previous part. The next pull then requests the whole
    /// value.</returns>
    public bool TryApplyPage(OpenPull pull, Page page, TimeSpan now)
    {
        if (!TryMergeParts(pull, page, now))
        {
            return false;
        }

        // Evictions come first, because the updated progress would hide what this copy has missed.
        copy.MergeEvictions(page.ListEvicted(pull.SentAt));
        (_cursor, _copyCursor) = (page.Cursor, page.CopyCursor);
        foreach (WriterProgress progress in page.Known)
        {
            copy.Writers.Learn(progress.Writer, progress.Number);
        }

        IsInStep = page.IsComplete;
        CompleteAt = page.IsComplete ? pull.SentAt : CompleteAt;
        return true;
    }

    /// <summary>Lets the next pull compare all writers even if it is in step.</summary>
    public void RequestComparison() => _isComparisonDue = true;

    public void FallOutOfStep() => IsInStep = false;

    /// <summary>Lets the next pull start at the beginning of the peer's log.</summary>
    public void Rewind() => (_unfinished, _cursor, _offset, _copyCursor) = (null, 0, 0, null);

    /// <summary>Returns whether this instance may have served stale reads because a change arrived late. A lease rules
    /// that out only for the peer's own writes. If the lease is withheld, callers wait instead.</summary>
    private static bool MayBeLate(CacheEntry change, CachePeer source, TimeSpan now) => source.Held.Covers(change.ChangedAt, now)
        ? change.Writer != source.Node.Id && now - change.ChangedAt >= CacheLimits.LeaseDuration
        : source.Held.Standing != PeerRelevance.Withholding;

    private bool TryMergeParts(OpenPull pull, Page page, TimeSpan now)
    {
        EvictionHorizon? missed = page.Parts.Count > 0 ? pull.Peer.Follower.FindMissed(now) : null;
        (CacheEntry? started, int filled) = (_unfinished, _offset);
        (_unfinished, _offset) = (null, 0);
        foreach (EntryPart part in page.Parts)
        {
            if (part.Offset > 0 && (part.Offset != filled || part.Length != started?.Value?.Length))
            {
                return false;
            }

            CacheEntry entry = part.Offset == 0 ? part.ToEntry(now) : started!;
            filled = part.Offset == 0 ? filled : 0;
            part.Bytes.CopyTo(entry.Value.AsMemory(part.Offset));
            if (part.Offset + part.Bytes.Length < part.Length)
            {
                (_unfinished, _offset) = (entry, part.Offset + part.Bytes.Length);
            }
            else
            {
                // Without a lease, this copy may never have seen the value that the change replaced.
                entry.MayHideValue = entry.Value is null || !pull.Peer.Held.IsValid(now);
                if (!_isStarting && MayBeLate(entry, pull.Peer, now))
                {
                    copy.OnLateChange(entry);
                }

                copy.Merge(entry, missed, transit: now - pull.SentAt, now);
            }
        }

        return true;
    }
}
