namespace NodeGroups.Protocol;

/// <summary>States the trace in which the rumor that follows was published. It is a message of its own, because nodes of
/// 0.1.1752 or older skip an unknown message, but close the connection for an unknown kind of rumor.</summary>
/// <param name="Group">The group.</param>
/// <param name="Origin">The origin.</param>
/// <param name="Sequence">The rumor's number.</param>
/// <param name="TraceParent">The publication's trace context, in the W3C format.</param>
internal sealed record RumorTrace(GroupName Group, NodeId Origin, ulong Sequence, string TraceParent) : GossipEnvelope(Group)
{
    /// <summary>Gets how many consecutive rumors have that context. Nodes of 0.1.2109 skip a message for several.</summary>
    public int Count { get; init; } = 1;

    public ulong Last => Sequence + (ulong)Count - 1;
}
