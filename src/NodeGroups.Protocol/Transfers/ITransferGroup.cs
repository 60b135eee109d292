using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>A group as its large payloads need it: spreads their descriptions and delivers them.</summary>
internal interface ITransferGroup
{
    /// <summary>Gets the name.</summary>
    GroupName Name { get; }

    /// <summary>Gets the members in the present view.</summary>
    GossipMembers Members { get; }

    /// <summary>Gets the present view.</summary>
    GroupView View { get; }

    /// <summary>Gets a value indicating whether this node is late itself, so that silence shows nothing.</summary>
    bool IsLate { get; }

    /// <summary>Gets for how long frames have lately waited in this process.</summary>
    TimeSpan OwnDelay { get; }

    /// <summary>Returns whether membership takes a member for slow.</summary>
    bool IsSlow(NodeId member);

    /// <summary>Gets what this node knows of the ways from its peers, in all groups.</summary>
    RepairWindow Ways { get; }

    /// <summary>Returns whether a node is a member, and has been heard within the time of the retention.</summary>
    bool IsInTouch(NodeId node, MonotonicTime now);

    /// <summary>Returns whether a member holds this node's publications back.</summary>
    bool IsHeld(MonotonicTime now);

    /// <summary>Counts the publication of a large payload, and reports if the route of publications changes.</summary>
    void RecordStriped(long payloadBytes);

    /// <summary>Publishes a large payload: spreads its description as a rumor.</summary>
    /// <returns>The rumor, with the description as its payload.</returns>
    RumorMessage Publish(PublishRumor command, ReadOnlyMemory<byte> description, MonotonicTime now);

    /// <summary>Delivers a complete payload.</summary>
    void Deliver(RumorMessage announcement, ReadOnlyMemory<byte> payload);

    /// <summary>Returns whether a rumor that a peer has is missing here, and schedules its repair if so.</summary>
    bool TryExpect(NodeId from, NodeId origin, ulong sequence, MonotonicTime now);

    /// <summary>Counts and reports a payload that is lost here.</summary>
    void Lose(RumorMessage announcement);
}
