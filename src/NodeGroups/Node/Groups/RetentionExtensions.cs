using NodeGroups.Protocol;

namespace NodeGroups.Delivery;

/// <summary>Tells how long a group keeps its messages.</summary>
public static class RetentionExtensions
{
    /// <summary>Returns how long this node keeps a group's messages at most, for members that have missed them. Only its
    /// own can stay longer, while a member has not confirmed them.</summary>
    /// <param name="group">The group.</param>
    /// <returns>The node's <see cref="GossipSettings.Retention"/>; its default if the group is not a node's.</returns>
    public static TimeSpan GetRetention(this IGroup group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return ((group as Group)?.Context.Options.Gossip ?? new GossipSettings()).Retention;
    }
}
