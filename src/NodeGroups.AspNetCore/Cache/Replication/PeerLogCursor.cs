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

    /// <summary>The progress of the present writers in the last pull that was not short.</summary>
    private WriterProgress[] _listed = [];

    /// <summary>Where the last page ended; null unless it permitted a short pull. This position can be beyond changes
    /// that this instance lacks, so it never replaces <see cref="_cursor"/>.</summary>
    private long? _shortCursor;

    /// <summary>Gets whether the last pull got a complete page that still counts.</summary>
    public bool IsInStep { get; private set; }

    /// <summary>Gets when the last pull that got a complete page was sent; null for none.</summary>
    public TimeSpan? CompleteAt { get; private set; }

    /// <summary>Returns the next pull.</summary>
    /// <param name="target">The peer that gets the pull.</param>
    /// <param name="peers">The present writers other than this instance.</param>
    /// <param name="isStarting">Whether this instance has yet to get its first copy.</param>
    /// <param name="now">The uptime.</param>
    public Pull StartPull(CachePeer target, IReadOnlyList<CachePeer> peers, bool isStarting, TimeSpan now)
    {
        _isStarting = isStarting;
        if (isStarting && _cursor == 0 && CompleteAt is null)
        {
            _copyCursor ??= default(CopyCursor);
        }

        bool isInStep = IsInStep && !_isComparisonDue;
        _isComparisonDue = false;
        if (isInStep && _shortCursor is { } cursor && HoldsAllListedLeases(peers, now))
        {
            return new Pull(cursor, Offset: 0, IsInStep: true, IsLeaving: false, [GetProgress(target, now)]);
        }

        // The response to this list may be ignored, as after a pause. The earlier permission must not apply then.
        _shortCursor = null;
        _listed = [.. peers.Select(peer => GetProgress(peer, now))];
        IEnumerable<WriterProgress> known = isInStep
            ? _listed.Append(new WriterProgress(copy.Self, copy.Written, HasLease: true))
            : _listed.Concat(copy.Writers.Known.Select(static one => new WriterProgress(one.Writer, one.Number)));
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
        _cursor = pull.Request.IsShort ? _cursor : page.Cursor;
        _shortCursor = page.PermitsShortPull ? page.Cursor : null;
        _copyCursor = page.CopyCursor;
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
    public void Rewind() => (_unfinished, _cursor, _offset, _copyCursor, _shortCursor) = (null, 0, 0, null, null);

    /// <summary>Returns whether this instance may have served stale reads because a change arrived late. A lease rules
    /// that out only for the peer's own writes. If the lease is withheld, callers wait instead.</summary>
    private static bool MayBeLate(CacheEntry change, CachePeer source, TimeSpan now) => source.Held.Covers(change.ChangedAt, now)
        ? change.Writer != source.Node.Id && now - change.ChangedAt >= CacheLimits.LeaseDuration
        : source.Held.Standing != PeerRelevance.Withholding;

    private WriterProgress GetProgress(CachePeer peer, TimeSpan now) =>
        new(peer.Node.Id, copy.Writers.KnownOf(peer.Node.Id), peer.Held.IsValid(now));

    /// <summary>Returns whether the peers are those of the last list, and this instance had and has all their leases.
    /// Without a writer's lease, its changes are forwarded, and only a list acknowledges them.</summary>
    private bool HoldsAllListedLeases(IReadOnlyList<CachePeer> peers, TimeSpan now)
    {
        bool holdsAll = peers.Count == _listed.Length;
        for (int i = 0; holdsAll && i < peers.Count; i++)
        {
            holdsAll = peers[i].Node.Id == _listed[i].Writer && _listed[i].HasLease && peers[i].Held.IsValid(now);
        }

        return holdsAll;
    }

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
