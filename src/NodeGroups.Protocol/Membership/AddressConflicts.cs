namespace NodeGroups.Protocol.Membership;

/// <summary>Decides which member is gone when several members claim the same address, where only one process can
/// listen.</summary>
/// <remarks>
/// A member whose address another process has taken is called displaced. It has either left or failed, and its leave
/// message may still be in flight. The decision therefore waits for
/// <see cref="MembershipSettings.ConfirmedSuspicionTimeout"/>.
/// </remarks>
internal sealed class AddressConflicts(MembershipState state, MemberTransitions transitions, Prober prober)
{
    /// <summary>How many times this node spreads the death of a member that claims this node's address.</summary>
    private const int DeathReportLimit = 4;

    private const int ClaimantLimit = 64;
    private readonly Dictionary<NodeId, int> _reports = [];
    private readonly Queue<(NodeId Id, MonotonicTime Due)> _displaced = [];
    private readonly Dictionary<NodeId, bool> _isProven = [];

    /// <summary>The number of displaced members without a decision.</summary>
    public int Count => _displaced.Count;

    /// <summary>When <see cref="Advance"/> has work next.</summary>
    public MonotonicTime NextDeadline =>
        _displaced.TryPeek(out (NodeId Id, MonotonicTime Due) next) ? next.Due : MonotonicTime.Never;

    /// <summary>Records that another process has a member's address.</summary>
    /// <param name="id">The member.</param>
    /// <param name="isProven">True if this node has connected to the other process; false if it only has a
    /// report.</param>
    /// <returns>True the first time.</returns>
    public bool Displace(NodeId id, bool isProven)
    {
        if (_isProven.TryAdd(id, isProven))
        {
            _displaced.Enqueue((id, state.Now + state.Settings.ConfirmedSuspicionTimeout));
            return true;
        }

        _isProven[id] |= isProven;
        return false;
    }

    /// <summary>Declares displaced members dead, or probes them if there is no proof.</summary>
    public void Advance()
    {
        while (NextDeadline <= state.Now)
        {
            NodeId id = _displaced.Dequeue().Id;
            _isProven.Remove(id, out bool isProven);
            if (state.Table.Find(id) is not { IsPresent: true } member)
            {
                continue;
            }

            if (isProven)
            {
                transitions.DeclareDead(member, DeathCause.Replaced);
            }
            else
            {
                prober.Investigate(member, PeerSignal.None, transitions);
            }
        }
    }

    /// <summary>Declares a member dead that claims this node's address: it was an earlier process here.</summary>
    /// <remarks>A member that keeps refuting its death is running, and is configured with the same address. This node
    /// then logs the conflict and leaves the decision to the other nodes.</remarks>
    public void RejectClaim(Member claimant)
    {
        if (_reports.Count >= ClaimantLimit)
        {
            _reports.Clear();
        }

        int reports = _reports[claimant.Id] = _reports.GetValueOrDefault(claimant.Id) + 1;
        transitions.Apply(claimant.With(MemberStatus.Dead), spread: reports <= DeathReportLimit, DeathCause.Replaced);
        if (reports > DeathReportLimit)
        {
            Member self = state.Self;
            state.Notify(
                ProtocolNoticeKind.AddressConflict,
                claimant,
                $"this node ({self.Id}) and node {claimant.Id} both advertise {self.Address}");
        }
    }
}
