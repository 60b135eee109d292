namespace NodeGroups.Simulation.Spread;

/// <summary>The kinds of <see cref="NodeEvent"/> in the gossip simulation (<see cref="SpreadModel"/>).</summary>
internal enum NodeEventKind : byte
{
    /// <summary>The node publishes the next rumor.</summary>
    Publish,

    /// <summary>A payload arrives.</summary>
    Payload,

    /// <summary>A control message of a strategy arrives.</summary>
    Control,

    /// <summary>A digest arrives that requests a reply.</summary>
    Digest,

    /// <summary>A digest arrives that is a reply.</summary>
    DigestReply,

    /// <summary>A request for payloads arrives.</summary>
    Pull,

    /// <summary>A timer of the strategy is due.</summary>
    Timer,

    /// <summary>A round of the strategy is due.</summary>
    Round,

    /// <summary>A round of repair is due.</summary>
    Repair,

    /// <summary>The dead nodes are removed from every view.</summary>
    RemoveDead,
}
