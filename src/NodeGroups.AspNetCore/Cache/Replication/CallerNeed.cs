namespace NodeGroups.Caching;

/// <summary>What a read or write has to wait for because of one peer.</summary>
internal enum CallerNeed
{
    /// <summary>This instance holds the peer's lease, or the peer is frozen, dead or cut off.</summary>
    Nothing,

    /// <summary>A complete answer to a pull that is sent after the call has begun.</summary>
    LaterAnswer,

    /// <summary>The end of a copy from the peer, for which all callers wait.</summary>
    CatchUp,
}
