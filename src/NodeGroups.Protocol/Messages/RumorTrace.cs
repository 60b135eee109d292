namespace NodeGroups.Protocol;

/// <summary>Carries the distributed trace context in which the rumor or batch of rumors that follows was
/// published.</summary>
/// <param name="Group">The group.</param>
/// <param name="Origin">The node that published the rumors.</param>
/// <param name="Sequence">The sequence number of the first rumor.</param>
/// <param name="Trace">The publication's trace.</param>
internal sealed record RumorTrace(GroupName Group, NodeId Origin, ulong Sequence, PublishedTrace Trace)
    : GossipEnvelope(Group)
{
    /// <summary>
    /// Gets the number of consecutive rumors with this context.
    /// </summary>
    public int Count { get; init; } = 1;

    public ulong Last => Sequence + (ulong)Count - 1;
}
