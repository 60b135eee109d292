using NodeGroups.Delivery;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Options for how messages spread in a group. Immutable.</summary>
/// <remarks>Each member uses its own options for the messages that it sends, so the members of a group can have
/// different options.</remarks>
public sealed record GroupOptions
{
    /// <summary>Gets the <see href="../docs/strategies.md">strategy</see>, which chooses the members that a node sends
    /// a message to. In a configuration, write the strategy as a
    /// <see href="../docs/reference/settings.md#strategies">string with parameters</see>. If you use
    /// <c>AddNodeGroups</c>, the string can also name a custom strategy in <c>Strategies</c>.</summary>
    /// <value><see cref="GossipStrategies.Auto"/> by default, which suits nearly all groups.</value>
    public GossipStrategy Strategy { get; init; } = GroupGossipOptions.Default.Strategy;

    /// <summary>Gets the number of members to which a node forwards a message. In a configuration, write a count
    /// (<c>3</c>), a formula (<c>log+2</c>), or the probability of reaching all members (<c>0.999999</c>). <c>log+2</c>
    /// means the natural logarithm of the group's size, plus two. Only the strategies <c>push</c>, <c>ring</c> and
    /// <c>pushpull</c> use the fan-out to choose their routes.</summary>
    /// <value>⌈ln(members)⌉ + 2 by default.</value>
    /// <remarks>A strategy that was created with its own fan-out ignores this option, and so do broadcast, trees and
    /// Plumtree. <see cref="GossipStrategies.Auto"/> never uses it to choose a route. If the option is a probability,
    /// <c>Auto</c> uses it only for predictions.</remarks>
    public Fanout Fanout { get; init; } = GroupGossipOptions.Default.Fanout;

    /// <summary>Gets what happens when a subscriber is <see href="../docs/gossip.md#slow-subscribers">too slow</see>.
    /// <c>DropOldest</c> drops the subscriber's oldest unread messages, and <c>HoldPublishers</c> makes the group's
    /// publishers wait.</summary>
    /// <value><see cref="SlowReceiverPolicy.DropOldest"/> by default. A change applies only to subscriptions that are
    /// created afterwards.</value>
    public SlowReceiverPolicy SlowReceivers { get; init; }

    /// <summary>Gets the order of delivery. <c>Publisher</c> delivers each publisher's messages in
    /// <see href="../docs/gossip.md#guarantees">order</see>. <c>Arrival</c> delivers each message as soon as it arrives.</summary>
    /// <value><see cref="MessageOrder.Publisher"/> by default.</value>
    /// <remarks>Each receiving member applies its own setting, regardless of the publisher's setting.</remarks>
    public MessageOrder Order { get; init; }

    internal GroupGossipOptions ToGossip()
    {
        ArgumentNullException.ThrowIfNull(Strategy);
        ArgumentNullException.ThrowIfNull(Fanout);
        if (!Enum.IsDefined(Order))
        {
            throw new ArgumentOutOfRangeException(nameof(Order), Order,
                "Order must be MessageOrder.Publisher or MessageOrder.Arrival.");
        }

        return new GroupGossipOptions(Strategy, Fanout)
        {
            Order = Order,
            AwaitsSilentMembers = SlowReceivers == SlowReceiverPolicy.HoldPublishers,
        };
    }
}
