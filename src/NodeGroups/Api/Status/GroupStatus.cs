namespace NodeGroups;

/// <summary>The status of a group's members, and their totals. Immutable.</summary>
public sealed class GroupStatus
{
    internal GroupStatus(GroupName group, GroupReply<NodeStatus> replies)
    {
        Group = group;
        Replies = replies;
        Members = replies.Results;
        Totals = Members.Aggregate(new NodeTotals(), static (sum, member) => NodeTotals.Add(sum, member.Totals));
    }

    /// <summary>Gets the group.</summary>
    public GroupName Group { get; }

    /// <summary>Gets the status or error of each member.</summary>
    public GroupReply<NodeStatus> Replies { get; }

    /// <summary>Gets the status of the members that replied, in the order of their IDs.</summary>
    public IReadOnlyList<NodeStatus> Members { get; }

    /// <summary>Gets the totals over the members that replied.</summary>
    public NodeTotals Totals { get; }

    /// <summary>Returns a string for display.</summary>
    /// <returns>For example <c>orders: 5 of 5 replied</c>.</returns>
    public override string ToString() => $"{Group}: {Replies}";
}
