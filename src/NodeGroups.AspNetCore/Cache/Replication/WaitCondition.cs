namespace NodeGroups.Caching;

/// <summary>
/// What a read or write of the distributed cache must wait for, so that it sees the completed writes of one particular
/// peer.
/// </summary>
internal enum WaitCondition
{
    /// <summary>This instance holds the peer's lease, or the peer is frozen, dead or partitioned.</summary>
    Nothing,

    /// <summary>A complete page for a pull that was sent after the call started.</summary>
    LaterAnswer,

    /// <summary>The end of a copy from the peer, for which all callers wait.</summary>
    CatchUp,
}
