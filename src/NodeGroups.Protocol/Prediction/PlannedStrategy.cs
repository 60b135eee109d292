namespace NodeGroups;

/// <summary>The routes among which <see cref="GossipStrategies.Auto"/> chooses for each message.</summary>
public enum PlannedStrategy
{
    /// <summary>The publisher sends the payload directly to every member, in one hop.</summary>
    Broadcast = 1,

    /// <summary>Each node that receives the message sends it to its successors on pseudo-random rings.</summary>
    Ring = 2,

    /// <summary>The payload travels along a tree that all members compute from the view. Each message uses a different
    /// tree.</summary>
    Tree = 3,

    /// <summary>The payload is split into chunks that travel along different trees, so that all members share the
    /// upload.</summary>
    Striped = 4,
}
