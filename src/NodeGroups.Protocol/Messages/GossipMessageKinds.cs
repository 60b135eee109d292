namespace NodeGroups.Gossip;

/// <summary>Extension methods for <see cref="GossipMessageKind"/>.</summary>
internal static class GossipMessageKinds
{
    /// <summary>Returns whether a kind is a control message that strategies may send to each other.</summary>
    public static bool IsControl(this GossipMessageKind kind) => kind is GossipMessageKind.Announce
        or GossipMessageKind.Request or GossipMessageKind.Prune or GossipMessageKind.Graft
        or GossipMessageKind.Feedback or GossipMessageKind.Custom;
}
