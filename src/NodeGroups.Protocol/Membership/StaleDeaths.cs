namespace NodeGroups.Protocol.Membership;

/// <summary>Recognizes reports of deaths that come from the other side of a network cut.</summary>
/// <remarks>
/// When a cut heals, each side reports the other's members dead. In a small cluster, a node doubts the report because
/// it is connected to the member. In a large one it is not, so it doubts all reports for a while if the sender or the
/// node itself was taken for dead.
/// </remarks>
internal sealed class StaleDeaths(MembershipState state)
{
    /// <summary>Records the deaths in a message before they are weighed: this node's own may come last.</summary>
    public void Note(MembershipMessage message)
    {
        if (!state.Table.HasBeenLarge || message is Sync)
        {
            return;
        }

        foreach (Member record in message.Updates)
        {
            if (record.Status == MemberStatus.Dead)
            {
                state.Table.NoteDeath(record.Id, state.Now);
            }
        }
    }

    /// <summary>Returns whether to doubt the deaths that a node reports.</summary>
    /// <param name="sender">The node.</param>
    /// <param name="memory">For how long a death counts.</param>
    public bool AreLikelyFrom(NodeId sender, TimeSpan memory) => state.Table.HasBeenLarge
        && (state.Table.WasDeadWithin(sender, memory, state.Now)
            || state.Table.WasDeadWithin(state.Self.Id, memory, state.Now));
}
