namespace NodeGroups;

/// <summary>A gossip message as a strategy sends and receives it, without the payload bytes.</summary>
/// <param name="Kind">The kind of message.</param>
/// <param name="Rumor">The rumor that the message refers to, or the default value if there is none.</param>
/// <param name="Hops">The number of hops from the rumor's origin to the sender, or 0 if the strategy does not use
/// it.</param>
/// <param name="Value">A number that the strategy defines.</param>
public readonly record struct GossipMessage(GossipMessageKind Kind, RumorId Rumor, int Hops = 0, ulong Value = 0)
{
    /// <summary>Gets a number whose meaning the strategy defines, such as the route that it chose. The strategy on the
    /// publishing node sets the number, and every copy of the payload carries it.</summary>
    /// <value>0 by default. Only the origin's first message sets it; nodes that forward the rumor cannot change
    /// it.</value>
    public uint Route { get; init; }

    /// <summary>Creates a message that carries a rumor's payload.</summary>
    /// <param name="rumor">The rumor; this node must have its payload.</param>
    /// <returns>The message.</returns>
    public static GossipMessage Payload(in RumorId rumor) => new(GossipMessageKind.Payload, rumor);

    /// <summary>Creates a message that announces a rumor without its payload.</summary>
    /// <param name="rumor">The rumor.</param>
    /// <param name="hops">The number of hops from its origin to this node.</param>
    /// <returns>The message.</returns>
    public static GossipMessage Announce(in RumorId rumor, int hops = 0) =>
        new(GossipMessageKind.Announce, rumor, hops);

    /// <summary>Creates a message that requests a rumor's payload.</summary>
    /// <param name="rumor">The rumor.</param>
    /// <returns>The message.</returns>
    public static GossipMessage Request(in RumorId rumor) => new(GossipMessageKind.Request, rumor);

    /// <summary>Creates a message that starts an exchange of digests.</summary>
    /// <returns>The message.</returns>
    public static GossipMessage Digest() => new(GossipMessageKind.Digest, default);
}
