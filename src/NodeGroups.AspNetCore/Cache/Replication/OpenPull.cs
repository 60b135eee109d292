using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>
/// A request for the distributed cache's latest changes (a pull) that this instance has sent to a peer, and whose
/// response is pending.
/// </summary>
/// <param name="Peer">Its receiver.</param>
/// <param name="Request">Its content.</param>
/// <param name="Number">Its sequence number at this instance, which shows whether it was sent after a read or write
/// started to wait.</param>
/// <param name="SentAt">When it was sent. A <see cref="HeldLease"/> from the response counts from then.</param>
internal sealed record OpenPull(CachePeer Peer, Pull Request, long Number, TimeSpan SentAt)
{
    /// <summary>Returns whether an outcome shows that this instance is serving without a peer that is evidently
    /// running.</summary>
    /// <remarks>One slow page proves nothing, for example after a wait for another peer's copy. A peer that has just
    /// started lags during JIT compilation, and serves nothing yet.</remarks>
    public bool ShowsPartitionFromRunningPeer(PullOutcome outcome) => !Request.IsInStep && (outcome.Page is { } page
        ? page.IsTrickle && Peer.Held.Standing == PeerRelevance.Abandoned
        : outcome.Result == CallResult.TimedOut && Peer.Follower.PulledAt > SentAt && !Peer.MayBeStarting(SentAt));
}

/// <summary>The result of a request for a peer's changes to the distributed cache: a response or a failure.</summary>
/// <param name="Page">The response; null if there is none, or it is unreadable.</param>
/// <param name="Result">The result of the call.</param>
/// <param name="IsPortClosed">Whether the peer's process has ended: its port is closed, or a new node has its
/// address.</param>
internal readonly record struct PullOutcome(Page? Page, CallResult Result, bool IsPortClosed = false);
