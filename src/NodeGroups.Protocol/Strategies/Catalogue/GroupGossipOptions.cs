using NodeGroups.Delivery;

namespace NodeGroups.Protocol;

/// <summary>The strategy and fan-out of a group: the part of its options that the protocol needs. Immutable.</summary>
/// <param name="Strategy">The strategy.</param>
/// <param name="Fanout">The number of members that a node contacts at a time, unless the strategy has its own.</param>
public sealed record GroupGossipOptions(GossipStrategy Strategy, Fanout Fanout)
{
    /// <summary>Gets the defaults.</summary>
    /// <value><see cref="GossipStrategies.Auto"/>, and a fan-out of ⌈ln(members)⌉ + 2.</value>
    public static GroupGossipOptions Default { get; } = new(GossipStrategies.Auto, Fanout.Log(2));

    /// <summary>Gets the strategy's own fan-out, if it is <see cref="GossipStrategies.Auto"/>.</summary>
    /// <value>Null if it has none, and for other strategies.</value>
    public Fanout? AutoFanout => Strategy.AutoFanout;

    /// <summary>Gets the order in which this node delivers the group's rumors.</summary>
    /// <value><see cref="MessageOrder.Publisher"/> by default.</value>
    public MessageOrder Order { get; init; }

    /// <summary>Gets a value indicating whether this node's publications wait at least five seconds for a member that
    /// falls silent. Otherwise, they pass over a single fast one after about three quarters of a second.</summary>
    /// <value>False by default.</value>
    public bool AwaitsSilentMembers { get; init; }

    /// <summary>Gets the required reliability: the strategy's own, else the group's.</summary>
    internal double RequiredReliability =>
        AutoFanout?.Reliability ?? Fanout.Reliability ?? GossipConditions.Default.Reliability;
}
