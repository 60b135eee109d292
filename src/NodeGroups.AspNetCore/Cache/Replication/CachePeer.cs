using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>Another instance as this one pulls from it.</summary>
internal sealed class CachePeer(Peer node, Follower follower, TimeSpan foundAt)
{
    private readonly TimeSpan _foundAt = foundAt;

    /// <summary>The entry whose value has arrived up to <see cref="Offset"/>.</summary>
    private CacheEntry? _unfinished;

    public Peer Node => node;

    /// <summary>Gets the other direction.</summary>
    public Follower Follower => follower;

    public long Cursor { get; private set; }

    public int Offset { get; private set; }

    /// <summary>Gets or sets whether the last pull had a complete answer that still counts.</summary>
    public bool IsInStep { get; set; }

    /// <summary>Gets or sets whether the next pull compares all writers even if it is in step.</summary>
    public bool IsComparisonDue { get; set; }

    public PeerStanding Standing { get; set; }

    /// <summary>Gets or sets the peer's limit; null before its first answer, and 0 for an instance of 0.1.1752.</summary>
    public long? BytesLimit { get; set; }

    /// <summary>Gets or sets when the last pull was sent that had a complete answer; null if none has had one.</summary>
    public TimeSpan? CompleteAt { get; set; }

    /// <summary>Gets the later of <see cref="SilentSince"/> and the peer's last pull.</summary>
    public TimeSpan HeardAt => TimeSpan.Max(SilentSince, follower.PulledAt ?? SilentSince);

    /// <summary>Gets or sets when the peer last answered, was found, or began to be awaited.</summary>
    public TimeSpan SilentSince { get; set; } = foundAt;

    /// <summary>Gets or sets whether the peer's last answer has said that this instance is slow.</summary>
    public bool FindsThisSlow { get; set; }

    /// <summary>Gets or sets whether the loop runs that pulls from the peer.</summary>
    public bool IsFollowed { get; set; }

    /// <summary>Gets or sets whether the last pull has found the peer's port closed.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Gets or sets until when the peer's writes wait for this instance.</summary>
    public TimeSpan LeaseEnd { get; set; }

    /// <summary>Gets or sets the number of the last pull that had a complete answer; 0 if none counts.</summary>
    public long CompletePull { get; set; }

    /// <summary>Gets or sets the open pull if it has a longer time-out than usual.</summary>
    public (TimeSpan SentAt, CancellationTokenSource Abandon)? PatientPull { get; set; }

    /// <summary>Gets whether callers wait for the peer until it answers or is given up.</summary>
    public bool IsExpected => Standing is PeerStanding.Awaited or PeerStanding.Withholding;

    /// <summary>Returns whether this instance has yet to catch up with the peer.</summary>
    public bool Blocks(TimeSpan now) => Standing == PeerStanding.Awaited && LeaseEnd <= now;

    /// <summary>Returns whether the peer has a larger limit than another, or its first answer is still due.</summary>
    public bool MayHoldMoreThan(CachePeer other, TimeSpan now) =>
        BytesLimit is null ? other.BytesLimit is not null && now - _foundAt < CacheLimits.Lease : BytesLimit > other.BytesLimit;

    /// <summary>Returns whether a write of the peer may have returned that this instance lacks, other than by a cut.</summary>
    public bool MayBeAhead(TimeSpan now, Promptness promptness)
    {
        if (LeaseEnd > now || Standing == PeerStanding.GivenUp)
        {
            return false;
        }

        // The peer only seems silent if its answer waits in this process. A new peer's writes wait as if it gave a lease.
        TimeSpan silence = now - TimeSpan.Max(_foundAt, LeaseEnd - CacheLimits.Lease);
        return IsExpected || (silence >= CacheLimits.Lease && (!IsFollowed || promptness.Pace.Explains(silence)));
    }

    /// <summary>Merges a page into the copy.</summary>
    /// <returns>False if a part does not continue the one before. The next pull then asks for the whole value.</returns>
    public bool TryTake(Page page, CacheCopy copy, TimeSpan sentAt, TimeSpan now)
    {
        EvictionHorizon? missed = page.Parts.Count > 0 ? follower.FindMissed(now) : null;
        (CacheEntry? started, int filled) = (_unfinished, Offset);
        (_unfinished, Offset) = (null, 0);
        foreach (EntryPart part in page.Parts)
        {
            if (part.Offset > 0 && (part.Offset != filled || part.Length != started?.Value?.Length))
            {
                return false;
            }

            CacheEntry entry = part.Offset == 0 ? part.ToEntry(now) : started!;
            filled = 0;
            part.Bytes.CopyTo(entry.Value.AsMemory(part.Offset));
            if (part.Offset + part.Bytes.Length < part.Length)
            {
                (_unfinished, Offset) = (entry, part.Offset + part.Bytes.Length);
            }
            else
            {
                // Without a lease, this copy may not have had what the change has replaced.
                entry.MayHideValue = entry.Value is null || LeaseEnd <= now;
                copy.Merge(entry, missed, transit: now - sentAt, now);
            }
        }

        // Before the progress, which would hide what this copy has missed.
        copy.MergeEvictions(page.ListEvicted(sentAt));
        Cursor = page.Cursor;
        foreach (WriterProgress progress in page.Known)
        {
            copy.Writers.Learn(progress.Writer, progress.Number);
        }

        return true;
    }

    /// <summary>Lets the next pull start at the beginning of the peer's log.</summary>
    public void Rewind() => (_unfinished, Cursor, Offset) = (null, 0, 0);
}
