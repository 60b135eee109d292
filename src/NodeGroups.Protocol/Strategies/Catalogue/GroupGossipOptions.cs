using NodeGroups.Delivery;

namespace NodeGroups.Protocol;

/// <summary>The strategy and fan-out of a group: the part of its options that the protocol needs. Immutable.</summary>
/// <param name="Strategy">The strategy.</param>
/// <param name="Fanout">The number of members that a node contacts at a time, unless the strategy has its own
/// fan-out.</param>
public sealed record GroupGossipOptions(GossipStrategy Strategy, Fanout Fanout)
{
    /// <summary>Gets the defaults.</summary>
    /// <value><see cref="GossipStrategies.Auto"/>, and a fan-out of ⌈ln(members)⌉ + 2.</value>
    public static GroupGossipOptions Default { get; } = new(GossipStrategies.Auto, Fanout.Log(2));

    /// <summary>Gets the strategy's own fan-out, if it is <see cref="GossipStrategies.Auto"/>.</summary>
    /// <value>Null if the strategy has no fan-out of its own, and for other strategies.</value>
    internal Fanout? AutoFanout => Strategy.AutoFanout;

    /// <summary>Gets the order in which this node delivers the group's rumors.</summary>
    /// <value><see cref="MessageOrder.Publisher"/> by default.</value>
    public MessageOrder Order { get; init; }

    /// <summary>
    /// Gets a value indicating whether this node's publications wait at least five seconds for a member that stops
    /// responding. If false, publishing continues after about 0.75 seconds when a single member that was fast stops
    /// responding.
    /// </summary>
    /// <value>False by default.</value>
    internal bool AwaitsSilentMembers { get; init; }

    /// <summary>
    /// Gets the required reliability from the strategy's fan-out, the group's fan-out or the default, in that order.
    /// </summary>
    internal double RequiredReliability =>
        AutoFanout?.Reliability ?? Fanout.Reliability ?? GossipConditions.Default.Reliability;
}
