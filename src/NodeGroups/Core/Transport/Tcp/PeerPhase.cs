namespace NodeGroups.Transport;

/// <summary>The lifecycle stage of a <see cref="TcpPeer"/>.</summary>
internal enum PeerPhase
{
    Open = 0,

    /// <summary>The peer accepts no new frames, but still writes its queued frames.</summary>
    Flushing = 1,

    /// <summary>The peer writes nothing more.</summary>
    Closed = 2,

    /// <summary>The peer was retired or merged into another peer. Senders must look up the address again.</summary>
    Moved = 3,
}
