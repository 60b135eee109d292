namespace NodeGroups.Caching;

/// <summary>When the distributed cache sends its next request for changes (a pull) to a peer.</summary>
internal enum PullStep
{
    /// <summary>When the host has started to pull, at first and after an exception.</summary>
    AtStart,

    AtOnce,

    /// <summary>When no other peer is being copied. One copy runs at a time, so that each peer sends only what is still
    /// missing.</summary>
    AsCopySource,

    /// <summary>When a caller needs it, or at the next tick. A peer that withholds its lease responds at once, so pulls
    /// would otherwise form a busy loop.</summary>
    OnDemand,

    /// <summary>At the next tick, after a failure. A peer is thus always retried before it counts as silent.</summary>
    AtTick,

    /// <summary>The peer is removed.</summary>
    Never,
}
