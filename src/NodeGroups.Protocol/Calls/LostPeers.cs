using NodeGroups.Protocol.Membership;

namespace NodeGroups.Protocol;

/// <summary>Fails this node's pending calls to a peer that has died or become unreachable, so that they need not wait
/// for their timeout. If the peer is gone, the calls that this node is running for it are cancelled too.</summary>
internal sealed class LostPeers(MembershipEngine membership, CallTable calls)
{
    /// <summary>Gets for how long a node remembers a caller. A node with such a caller drains before it leaves.
    /// Other nodes rely on this time, so it must not shrink.</summary>
    public static TimeSpan RecentCallerWindow => TimeSpan.FromSeconds(1);

    /// <summary>Ends the calls that a peer will not answer, according to a signal from the transport.</summary>
    public void Report(ReportPeerSignal report)
    {
        calls.Disconnected(report.Peer.Address);
        string problem = report.Problem.Length > 0 ? report.Problem : Describe(report.Signal);
        bool isGone = report.Signal is PeerSignal.Closed or PeerSignal.Finished
            ? membership.Table.Find(report.Peer.Id) is { Status: MemberStatus.Left }
            : report.Signal is PeerSignal.Reset or PeerSignal.Refused or PeerSignal.Replaced or PeerSignal.Ended;
        if (isGone)
        {
            End(report.Peer, isReplaced: report.Signal == PeerSignal.Replaced, problem);
        }
        else if (report.Signal is PeerSignal.TimedOut or PeerSignal.Rejected or PeerSignal.Self)
        {
            calls.AddressFailed(report.Peer.Address, problem);
        }
    }

    /// <summary>Ends the calls of the members that died during this input.</summary>
    /// <remarks>A member that has left finishes its calls, until its connection closes.</remarks>
    public void EndCalls(MonotonicTime now)
    {
        while (membership.TryTakeLost(out (Member Member, bool IsReplaced) lost))
        {
            if (lost.Member.Status == MemberStatus.Left)
            {
                calls.PeerLeft(lost.Member.ToPeer(), FindRefusalStart(lost.Member, now));
            }
            else
            {
                End(lost.Member.ToPeer(), lost.IsReplaced, "The member did not respond and was declared dead.");
            }
        }
    }

    /// <summary>Returns since when a member that has just left has accepted none of this node's calls.</summary>
    /// <remarks>An idle member leaves without waiting for anybody, so a call can cross its announcement. Had the member
    /// accepted a recent call, it would have drained, unless the cluster is too large for that. Half of the window
    /// allows for the coarse times of both loops.</remarks>
    private MonotonicTime FindRefusalStart(Member left, MonotonicTime now)
    {
        bool wasIdle = !left.IsDraining && !GroupSize.LimitsDials(membership.Table.PresentCount + 1);
        return wasIdle ? now + (-RecentCallerWindow / 2) : MonotonicTime.Never;
    }

    private void End(in Peer peer, bool isReplaced, string problem)
    {
        bool isAddressTaken = isReplaced || (!peer.Id.IsNone
            && membership.Table.FindPresent(peer.Address) is { } holder && holder.Id != peer.Id);
        calls.PeerLost(peer, isAddressTaken, problem);
    }

    private static string Describe(PeerSignal signal) => signal switch
    {
        PeerSignal.Refused => "No process is listening at the member's address.",
        PeerSignal.Replaced => "Another process is listening at the member's address.",
        PeerSignal.Ended => "The member's process has exited.",
        PeerSignal.Closed or PeerSignal.Finished => "The member has left the cluster.",
        PeerSignal.TimedOut => "The member could not be reached.",
        PeerSignal.Rejected => "The member rejected the connection.",
        PeerSignal.Self => "The member's address is this node's own address.",
        _ => "The connection was lost.",
    };
}
