using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>The wait of an instance that stops, until one that stays has all its entries.</summary>
/// <param name="copy">This instance's copy.</param>
/// <param name="roster">The other instances.</param>
/// <param name="since">When the stop has begun.</param>
internal sealed class HandOver(CacheCopy copy, PeerRoster roster, TimeSpan since)
{
    private readonly long _end = copy.Log.End;
    private readonly long _written = copy.Written;

    /// <summary>Gets whether this instance has written since the start of this hand-over.</summary>
    public bool IsOutdated => copy.Written > _written;

    /// <summary>Gets the entries that may be lost if the instance ends now.</summary>
    public int Unconfirmed => IsTaken || !roster.HasMetOthers ? 0 : copy.Log.Values;

    private IEnumerable<CachePeer> Staying => roster.Peers.Where(static peer => !peer.Follower.IsLeaving);

    private bool IsTaken => Staying.Any(peer => peer.Follower.Has(_end, since) && peer.Follower.Confirmed >= copy.Written);

    public bool IsOver(TimeSpan now)
    {
        // A new instance copies from one at a time, so it need not pull from this one to advance.
        bool mayBeTaken = Staying.Any(peer => now - TimeSpan.Max(since, peer.HeardAt) < CacheLimits.HandOver);
        return IsTaken || !mayBeTaken || copy.Log.Bytes == 0;
    }
}
