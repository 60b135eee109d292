namespace NodeGroups.Protocol;

/// <summary>
/// Requests a member's low watermarks for a group, to which it replies with <see cref="Watermarks"/>. Nodes of 0.1.1067
/// or older skip this message.
/// </summary>
/// <param name="Group">The group.</param>
internal sealed record WatermarksRequest(GroupName Group) : GossipEnvelope(Group);

/// <summary>
/// Lists the sender's low watermark for every origin that it knows in a group, even if it retains no rumor of that
/// origin. All rumors up to a low watermark were received or are lost.
/// </summary>
/// <param name="Group">The group.</param>
/// <param name="IsComplete">Whether, as far as the sender knows, no unlisted origin has published anything.</param>
/// <param name="Entries">An entry for each origin.</param>
internal sealed record Watermarks(GroupName Group, bool IsComplete, IReadOnlyList<DigestEntry> Entries)
    : GossipEnvelope(Group)
{
    /// <summary>
    /// Gets the number of members in the sender's view. The sender's information covers only those members.
    /// </summary>
    public int Members { get; init; } = ProtocolLimits.Members;
}
