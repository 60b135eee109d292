using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The services of a gossip group that the transfer of large payloads needs: the group's view, the publication of the
/// rumor that describes a payload, and the delivery of the complete payload.
/// </summary>
internal interface ITransferGroup
{
    GroupName Name { get; }

    /// <summary>Gets the members in the current view.</summary>
    GossipMembers Members { get; }

    GroupView View { get; }

    /// <summary>
    /// Gets a value indicating whether this node's process is lagging, so that a peer's silence proves nothing.
    /// </summary>
    bool IsLate { get; }

    /// <summary>Gets how long frames have recently waited in this process.</summary>
    TimeSpan OwnDelay { get; }

    /// <summary>Returns whether the membership protocol considers a member slow.</summary>
    bool IsSlow(NodeId member);

    /// <summary>Gets the node-wide state that shows which routes from peers are congested.</summary>
    RepairWindow Routes { get; }

    /// <summary>
    /// Returns whether a node is a member, and a message from it has arrived within the retention time.
    /// </summary>
    bool IsInTouch(NodeId node, MonotonicTime now);

    /// <summary>Returns whether a member has requested that this node pause publishing.</summary>
    bool IsHeld(MonotonicTime now);

    /// <summary>
    /// Counts the publication of a large payload, and reports it if the route of publications has changed.
    /// </summary>
    void RecordStriped(long payloadBytes);

    /// <summary>Publishes a large payload: spreads its description as a rumor.</summary>
    /// <returns>The rumor, with the description as its payload.</returns>
    RumorMessage Publish(PublishRumor command, ReadOnlyMemory<byte> description, MonotonicTime now);

    /// <summary>Delivers a complete payload.</summary>
    void Deliver(RumorMessage announcement, ReadOnlyMemory<byte> payload);

    /// <summary>Returns whether a rumor that a peer has is missing here, and schedules its repair if so.</summary>
    bool TryExpect(NodeId from, NodeId origin, ulong sequence, MonotonicTime now);

    /// <summary>Counts and reports a payload that this node has lost.</summary>
    void Lose(RumorMessage announcement);
}
