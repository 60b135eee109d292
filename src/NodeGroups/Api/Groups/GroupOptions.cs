using NodeGroups.Delivery;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Options for how messages spread in a group. Immutable.</summary>
/// <remarks>Each member sends its own messages by its own options, so members of a group can have different
/// ones.</remarks>
public sealed record GroupOptions
{
    /// <summary>Gets the <see href="../docs/strategies.md">strategy</see>, which chooses the members that a node sends a
    /// message to. Each strategy has a <see href="../docs/reference/settings.md#strategies">text with parameters</see>. With
    /// <c>AddNodeGroups</c>, it can also be the name of one in <c>Strategies</c>.</summary>
    /// <value><see cref="GossipStrategies.Auto"/> by default, which suits nearly all groups.</value>
    public GossipStrategy Strategy { get; init; } = GroupGossipOptions.Default.Strategy;

    /// <summary>Gets the number of members to which a node forwards a message. In a configuration, write a count such as
    /// <c>3</c>, <c>log+2</c> for the natural logarithm of the group's size plus two, or a probability of reaching all members,
    /// such as <c>0.999999</c>. Only <c>push</c>, <c>ring</c> and <c>pushpull</c> choose their routes by it.</summary>
    /// <value>⌈ln(members)⌉ + 2 by default.</value>
    /// <remarks>A strategy that was created with its own fan-out ignores this one, and so do broadcast, trees and
    /// Plumtree. <see cref="GossipStrategies.Auto"/> never chooses a route by it, and uses a reliability only for its
    /// predictions.</remarks>
    public Fanout Fanout { get; init; } = GroupGossipOptions.Default.Fanout;

    /// <summary>Gets what happens when a subscription has a <see href="../docs/gossip.md#slow-subscribers">slow reader</see>.
    /// <c>DropOldest</c> drops its oldest unread messages, and <c>HoldPublishers</c> makes the group's publishers
    /// wait.</summary>
    /// <value><see cref="SlowReceiverPolicy.DropOldest"/> by default. It applies to subscriptions created
    /// later.</value>
    public SlowReceiverPolicy SlowReceivers { get; init; }

    /// <summary>Gets the order of delivery. <c>Publisher</c> delivers each publisher's messages in
    /// <see href="../docs/gossip.md#guarantees">order</see>. <c>Arrival</c> delivers each message as soon as it arrives.</summary>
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
