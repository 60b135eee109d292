namespace NodeGroups.Protocol.Membership;

/// <summary>What to do with a member record that another node has sent.</summary>
internal enum MergeDecision
{
    /// <summary>Ignore the record. It is already known, or its replacement is already spreading.</summary>
    Ignore,

    /// <summary>Drop the record, because it cannot be valid.</summary>
    Reject,

    /// <summary>Drop the record and query the member. Only the member itself may raise its incarnation that
    /// far.</summary>
    Query,

    /// <summary>Store the record.</summary>
    Adopt,

    /// <summary>Send the current record to the sender, whose record is outdated.</summary>
    Correct,
}

/// <summary>Decides what to do with a received member record, by comparing it with this node's record of the same
/// member.</summary>
internal static class RecordMerge
{
    /// <summary>Decides about a record.</summary>
    /// <param name="received">The received record.</param>
    /// <param name="current">The current record; null if the member is unknown.</param>
    /// <param name="message">The message that carried it.</param>
    /// <param name="isFirstHand">Whether the member itself sent it.</param>
    public static MergeDecision Decide(
        Member received, Member? current, MembershipMessage message, bool isFirstHand)
    {
        if (!IsPossible(received))
        {
            return MergeDecision.Reject;
        }

        if (!MemberPrecedence.IsPlausible(
            received.Incarnation, current?.Incarnation ?? 0, isNew: isFirstHand || current is null))
        {
            return received.Incarnation <= MemberPrecedence.IncarnationLimit
                ? MergeDecision.Query
                : MergeDecision.Reject;
        }

        if (current is null)
        {
            // A gossiped tombstone of an unknown member is stored, because the member's join may still arrive. A
            // tombstone in a table is ignored. Otherwise nodes would keep copying it to each other, and it would never
            // be pruned.
            return received.IsPresent || message is not Sync ? MergeDecision.Adopt : MergeDecision.Ignore;
        }

        return MemberPrecedence.Supersedes(received, current) ? MergeDecision.Adopt
            : IsMistake(received, current, message) ? MergeDecision.Correct
            : MergeDecision.Ignore;
    }

    private static bool IsPossible(Member received) =>
        !received.Id.IsNone && !received.Address.IsNone
        && received.GroupsAndFlags.Count <= ProtocolLimits.GroupsPerMember
        && received.Status is >= MemberStatus.Alive and <= MemberStatus.Left;

    /// <summary>Returns whether the sender lists a member that is gone, suspects a member that has left, or missed a
    /// refutation. Other outdated records are normal while updates spread, and need no correction.</summary>
    private static bool IsMistake(Member received, Member current, MembershipMessage message) => message is Sync
        ? received.IsPresent && !current.IsPresent
        : current.Status switch
        {
            MemberStatus.Left => received.Status is MemberStatus.Suspect or MemberStatus.Dead,
            MemberStatus.Alive => received.Status == MemberStatus.Dead
                || (received.Status == MemberStatus.Suspect && message is PingRequest),
            _ => false,
        };
}
