using NodeGroups.Delivery;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Options for how messages spread in a group. Immutable.</summary>
/// <remarks>Each member sends its own messages by its own options, so members of a group can have different
/// ones.</remarks>
public sealed record GroupOptions
{
    /// <summary>Gets the gossip strategy, which chooses the receivers of messages.</summary>
    /// <value><see cref="GossipStrategies.Auto"/> by default, which suits nearly all groups.</value>
    public GossipStrategy Strategy { get; init; } = GroupGossipOptions.Default.Strategy;

    /// <summary>Gets the number of members to which a node sends a message in one step.</summary>
    /// <value>⌈ln(members)⌉ + 2 by default.</value>
    /// <remarks>A strategy that was created with its own fan-out ignores this one, and so do broadcast, trees and
    /// Plumtree. <see cref="GossipStrategies.Auto"/> never chooses a route by it, and uses a reliability only for its
    /// predictions.</remarks>
    public Fanout Fanout { get; init; } = GroupGossipOptions.Default.Fanout;

    /// <summary>Gets what happens if a subscription on this node does not keep up.</summary>
    /// <value><see cref="SlowReceiverPolicy.DropOldest"/> by default. It applies to subscriptions created
    /// later.</value>
    public SlowReceiverPolicy SlowReceivers { get; init; }

    /// <summary>Gets the order in which this node receives the group's messages.</summary>
    /// <value><see cref="MessageOrder.Publisher"/> by default.</value>
    /// <remarks>Each member chooses for itself, whatever the publishers have chosen.</remarks>
    public MessageOrder Order { get; init; }

    internal GroupGossipOptions ToGossip()
    {
        ArgumentNullException.ThrowIfNull(Strategy);
        ArgumentNullException.ThrowIfNull(Fanout);
        if (!Enum.IsDefined(Order))
        {
            throw new ArgumentOutOfRangeException(nameof(Order), Order, "The order must be Publisher or Arrival.");
        }

        return new GroupGossipOptions(Strategy, Fanout)
        {
            Order = Order,
            AwaitsSilentMembers = SlowReceivers == SlowReceiverPolicy.HoldPublishers,
        };
    }
}
