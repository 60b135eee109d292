namespace NodeGroups.Caching;

/// <summary>What another instance means for the callers of this one while this one has no lease from it.</summary>
internal enum PeerStanding
{
    /// <summary>Its last answer was a lease, or it has joined later. If it falls silent, callers do not wait, unless this
    /// instance is too late to know that.</summary>
    Trusted,

    /// <summary>This instance may lack its writes, so callers wait for its next complete answer.</summary>
    Awaited,

    /// <summary>It finds this instance slow, and its writes do not wait for it. Each caller needs an answer that is younger
    /// than its call.</summary>
    Withholding,

    /// <summary>It was awaited, and has stayed silent. This instance serves without it, as one side of a cut.</summary>
    Abandoned,
}
