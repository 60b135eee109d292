using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Tells which members answer late.</summary>
public static class SlowMemberExtensions
{
    /// <summary>Returns whether a node finds a member slow, so that work should go to another if there is one. Sends no
    /// message.</summary>
    /// <param name="node">The node. One that is not the library's finds none slow.</param>
    /// <param name="member">The member.</param>
    /// <returns>Whether it is slow now. No view changes when that does.</returns>
    public static bool IsSlow(this INode node, NodeId member)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node is INodeParts parts && parts.Context.IsSlow(member);
    }
}
