namespace NodeGroups.Caching;

/// <summary>
/// Whether operations on the distributed cache wait for a peer while that peer does not promise to deliver its writes
/// here first (see <see cref="HeldLease"/>).
/// </summary>
internal enum PeerRelevance
{
    /// <summary>The peer's last page granted a lease, or the peer joined later. If it falls silent, callers do not
    /// wait, unless this process lags too much to be sure of the silence.</summary>
    Trusted,

    /// <summary>This instance may lack the peer's writes, so callers wait for its next complete page.</summary>
    Awaited,

    /// <summary>The peer considers this instance slow, and does not wait for it. Each call needs a page that was
    /// requested after the call started.</summary>
    Withholding,

    /// <summary>The peer was awaited, but stayed silent. This instance serves without it, as in a partition.</summary>
    Abandoned,
}
