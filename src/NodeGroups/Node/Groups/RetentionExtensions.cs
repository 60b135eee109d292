using NodeGroups.Protocol;

namespace NodeGroups.Delivery;

/// <summary>Provides a method to find out how long a group keeps its messages.</summary>
public static class RetentionExtensions
{
    /// <summary>Returns the maximum time for which this node keeps a group's messages, so that members that missed them
    /// can fetch them.</summary>
    /// <param name="group">The group.</param>
    /// <returns>The node's <see cref="GossipSettings.Retention"/>, or the default retention if the group does not
    /// belong to a real node.</returns>
    /// <remarks>The node can keep its own messages longer, while a member has not acknowledged them.</remarks>
    public static TimeSpan GetRetention(this IGroup group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return ((group as Group)?.Context.Options.Gossip ?? new GossipSettings()).Retention;
    }
}
