using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>A pull that this instance has sent.</summary>
/// <param name="Peer">Its receiver.</param>
/// <param name="Request">Its content.</param>
/// <param name="Number">Its number among all pulls of this instance, with which tickets are compared.</param>
/// <param name="SentAt">The time from which a lease counts.</param>
internal sealed record OpenPull(CachePeer Peer, Pull Request, long Number, TimeSpan SentAt)
{
    /// <summary>Returns whether an outcome shows that this instance does without a peer from which it still hears.</summary>
    /// <remarks>A single page can seem to trickle, as after this instance has waited for its turn to copy. A peer that has just
    /// started is late while it compiles its code, and serves nothing yet.</remarks>
    public bool FindsRunningBehindCut(PullOutcome outcome) => !Request.IsInStep && (outcome.Page is { } page
        ? page.IsTrickle && Peer.Held.Standing == PeerStanding.Abandoned
        : outcome.Result == CallResult.TimedOut && Peer.Follower.PulledAt > SentAt && !Peer.MayBeStarting(SentAt));
}

/// <summary>How a pull has ended.</summary>
/// <param name="Page">The answer; null if there is none, or it is unreadable.</param>
/// <param name="Result">The result of the call.</param>
/// <param name="IsPortClosed">Whether no process listens at the peer's address.</param>
internal readonly record struct PullOutcome(Page? Page, CallResult Result, bool IsPortClosed = false);
