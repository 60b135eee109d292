using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>
/// Decides whether this instance, at shutdown, must keep waiting for another instance (a successor) to acknowledge all
/// entries of its distributed cache.
/// </summary>
/// <param name="copy">This instance's copy.</param>
/// <param name="roster">The other instances.</param>
/// <param name="since">When the hand-over started.</param>
/// <param name="chosen">The possible successors. If null, any instance that is not shutting down qualifies.</param>
internal sealed class CacheHandOver(CacheCopy copy, PeerRoster roster, TimeSpan since, Successors? chosen = null)
{
    private readonly long _end = copy.Log.End;
    private readonly long _written = copy.Written;

    /// <summary>Gets the time from which a successor's silence counts.</summary>
    public required TimeSpan WaitingSince { get; init; }

    /// <summary>Gets whether this instance has written since the start of this hand-over.</summary>
    public bool IsOutdated => copy.Written > _written;

    /// <summary>Gets the entries that may be lost if the instance ends now.</summary>
    public int UnackedEntries => IsTaken ? 0 : copy.Log.Values;

    public bool IsTaken =>
        Successors.Any(peer => peer.Follower.Has(_end, since) && peer.Follower.Acked >= copy.Written);

    private IEnumerable<CachePeer> Successors =>
        roster.Peers.Where(peer => chosen?.Contains(peer.Node.Id) ?? !peer.Follower.IsLeaving);

    public bool IsOver(TimeSpan now) => IsTaken || !MayBeTaken(now) || copy.Log.Bytes == 0;

    public bool MayBeTaken(TimeSpan now)
    {
        bool mayAppear = chosen is { MayAppear: true } && now - since < CacheLimits.HandOverTimeout;

        // A new instance copies from one peer at a time, so it can make progress without pulling from this instance.
        return mayAppear
            || Successors.Any(peer => now - TimeSpan.Max(WaitingSince, peer.LastContactAt) < CacheLimits.HandOverTimeout);
    }
}
