namespace NodeGroups.Transport;

/// <summary>How far a peer has ended.</summary>
internal enum PeerPhase
{
    Open = 0,

    /// <summary>Takes no more frames, but writes those that wait.</summary>
    Flushing = 1,

    /// <summary>Writes nothing any more.</summary>
    Closed = 2,

    /// <summary>Another peer has the frames.</summary>
    Moved = 3,
}
