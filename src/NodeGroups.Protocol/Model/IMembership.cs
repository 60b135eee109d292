namespace NodeGroups.Protocol;

/// <summary>What membership knows of the other nodes and of this one, as gossip needs it.</summary>
internal interface IMembership
{
    /// <summary>Gets how promptly this node runs.</summary>
    OwnPace Pace { get; }

    /// <summary>Returns whether a node is a member of the cluster, or has lately been one.</summary>
    bool IsKnown(NodeId node);

    /// <summary>Returns whether a node is a member that has neither left nor died.</summary>
    bool IsPresent(NodeId node);

    /// <summary>Returns whether a member is slow or suspected.</summary>
    bool IsSlow(NodeId member);

    /// <summary>Returns the shortest round trip to a member; zero if none is known.</summary>
    TimeSpan FindDistance(NodeId member);

    /// <summary>Returns whether a full link or this node's own delay explains so long a silence of a member.</summary>
    bool IsSilenceExplained(NodeId member, TimeSpan silence);
}
