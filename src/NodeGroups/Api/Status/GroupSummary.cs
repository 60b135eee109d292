using NodeGroups.Values;

namespace NodeGroups;

/// <summary>A group in a <see cref="ClusterStatus"/>. Immutable.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="MemberCount">The number of the group's members that are in view.</param>
/// <param name="FailedCount">The number of the group's members that have failed, counted as in
/// <see cref="ClusterStatus.FailedCount"/>.</param>
/// <param name="Strategy">The group's gossip strategy. Empty if no member has responded.</param>
public sealed record GroupSummary(GroupName Name, int MemberCount, int FailedCount, string Strategy)
{
    /// <summary>Gets the total number of messages that the group's members have lost since they joined the
    /// group.</summary>
    public long RumorsLost { get; init; }

    /// <summary>Gets the total number of missed messages that the group's members have fetched since they joined the
    /// group.</summary>
    public long RumorsRepaired { get; init; }

    /// <summary>Gets how many shared values the group has, and how many members have identical copies of the
    /// values.</summary>
    /// <value>Null if no member has reported a value.</value>
    public ValuesSummary? Values { get; init; }
}
