namespace NodeGroups.Protocol;

/// <summary>Requests <see cref="Floors"/>. Released nodes skip it.</summary>
/// <param name="Group">The group.</param>
internal sealed record FloorsRequest(GroupName Group) : GossipEnvelope(Group);

/// <summary>A digest of all origins that the sender knows, also those of which it retains nothing.</summary>
/// <param name="Group">The group.</param>
/// <param name="IsComplete">Whether every other origin had published nothing, as far as the sender can know.</param>
/// <param name="Entries">An entry for each origin.</param>
internal sealed record Floors(GroupName Group, bool IsComplete, IReadOnlyList<DigestEntry> Entries)
    : GossipEnvelope(Group)
{
    /// <summary>Gets the number of members in the sender's view, which are all that it can speak for.</summary>
    public int Members { get; init; } = ProtocolLimits.Members;
}
