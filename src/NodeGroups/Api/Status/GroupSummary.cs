using NodeGroups.Values;

namespace NodeGroups;

/// <summary>A group in a <see cref="ClusterStatus"/>. Immutable.</summary>
/// <param name="Name">Its name.</param>
/// <param name="MemberCount">The number of its members in view.</param>
/// <param name="FailedCount">The number of its members that have failed, by the rule of
/// <see cref="ClusterStatus.FailedCount"/>.</param>
/// <param name="Strategy">Its gossip strategy. Empty if no member has answered.</param>
public sealed record GroupSummary(GroupName Name, int MemberCount, int FailedCount, string Strategy)
{
    /// <summary>Gets how many gossiped messages its members could not get since they joined it, added up.</summary>
    public long RumorsLost { get; init; }

    /// <summary>Gets how many gossiped messages its members had to fetch since they joined it, added up.</summary>
    public long RumorsRepaired { get; init; }

    /// <summary>Gets how many shared values it has, and how many members agree about them.</summary>
    /// <value>Null if no member has reported a value.</value>
    public ValuesSummary? Values { get; init; }
}
