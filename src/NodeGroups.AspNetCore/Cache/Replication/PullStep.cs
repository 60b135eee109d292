namespace NodeGroups.Caching;

/// <summary>When the next pull goes to a peer.</summary>
internal enum PullStep
{
    /// <summary>When the host has started to pull, at first and after an exception.</summary>
    AtStart,

    AtOnce,

    /// <summary>When the peer has the turn to send many pages. The next peer then sends only what this one did not have.</summary>
    InTurn,

    /// <summary>For a caller, or at the next tick. A peer that withholds its lease answers at once, so pulls would otherwise
    /// follow each other without a pause.</summary>
    OnDemand,

    /// <summary>At the next tick, after a failure. The ticks that find a peer silent are thus sure to have it asked.</summary>
    AtTick,

    /// <summary>The peer is removed.</summary>
    Never,
}
