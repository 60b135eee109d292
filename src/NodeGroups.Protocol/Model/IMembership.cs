namespace NodeGroups.Protocol;

/// <summary>
/// Gives the gossip engine the membership protocol's view of the health of other nodes and of this node.
/// </summary>
internal interface IMembership
{
    /// <summary>Gets how far this node's process lags in running timers and queued work.</summary>
    ProcessLag Lag { get; }

    /// <summary>Returns whether a node is a current or recent member of the cluster.</summary>
    bool IsKnown(NodeId node);

    /// <summary>Returns whether a node is a member that has neither left nor died.</summary>
    bool IsPresent(NodeId node);

    /// <summary>Returns whether a member is slow or suspected.</summary>
    bool IsSlow(NodeId member);

    /// <summary>Returns the shortest round trip to a member; zero if none is known.</summary>
    TimeSpan FindShortestRoundTrip(NodeId member);

    /// <summary>
    /// Returns whether a full link or this node's own lag can explain a member's silence of the given length.
    /// </summary>
    bool IsSilenceExplained(NodeId member, TimeSpan silence);
}
