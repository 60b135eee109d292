namespace NodeGroups.Protocol.Membership;

/// <summary>What the dials at a seed node's address have shown.</summary>
internal enum SeedState
{
    /// <summary>Nothing is known. A stalled or partitioned node may be running there.</summary>
    Silent,

    /// <summary>A node has accepted a connection.</summary>
    Connected,

    /// <summary>No node runs there: the port is closed, or a proxy has ended the connection before a handshake.</summary>
    Vacant,

    /// <summary>A node rejects this node, because it has another cluster ID or key.</summary>
    Refusing,

    /// <summary>The address leads to this node.</summary>
    Own,
}
