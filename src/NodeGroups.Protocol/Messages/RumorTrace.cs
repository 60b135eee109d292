namespace NodeGroups.Protocol;

/// <summary>Carries the distributed trace context in which the rumor or batch of rumors that follows was
/// published.</summary>
/// <remarks>
/// It is a separate message because nodes of 0.1.1752 or older skip an unknown message, but close the connection for an
/// unknown kind of rumor.
/// </remarks>
/// <param name="Group">The group.</param>
/// <param name="Origin">The node that published the rumors.</param>
/// <param name="Sequence">The sequence number of the first rumor.</param>
/// <param name="TraceParent">The publication's trace context, in the W3C format.</param>
internal sealed record RumorTrace(GroupName Group, NodeId Origin, ulong Sequence, string TraceParent) : GossipEnvelope(Group)
{
    /// <summary>
    /// Gets the number of consecutive rumors with this context. Nodes of 0.1.2109 skip the message if it is above 1.
    /// </summary>
    public int Count { get; init; } = 1;

    public ulong Last => Sequence + (ulong)Count - 1;
}
