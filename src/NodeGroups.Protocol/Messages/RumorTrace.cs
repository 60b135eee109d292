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

    /// <summary>Returns the message that must follow this one, or null. A node of 0.1.2848 skips a trace that has
    /// headers, so it needs a copy without them.</summary>
    public RumorTrace? WithoutHeaders() =>
        Trace.HasHeaders ? this with { Trace = new PublishedTrace(Trace.Parent) } : null;
}
