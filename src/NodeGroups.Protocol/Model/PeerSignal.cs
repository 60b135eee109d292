namespace NodeGroups.Protocol;

/// <summary>An event that a transport reports about a peer.</summary>
public enum PeerSignal
{
    /// <summary>None: the input is an ordinary frame.</summary>
    None = 0,

    /// <summary>A connection is open, and the peer has sent its id.</summary>
    Connected = 1,

    /// <summary>The peer closed the connection gracefully.</summary>
    Closed = 2,

    /// <summary>The connection broke: reset, aborted, or closed in the middle of a frame. Frames may be lost.</summary>
    Reset = 3,

    /// <summary>The connection was refused: no process listens at the address.</summary>
    Refused = 4,

    /// <summary>Connecting timed out, the connection timed out, or the address cannot be reached.</summary>
    TimedOut = 5,

    /// <summary>A different node listens at the address, so the expected node is gone.</summary>
    Replaced = 6,

    /// <summary>
    /// The peer refused the handshake, because it belongs to another cluster or has an incompatible version.
    /// </summary>
    Rejected = 7,

    /// <summary>
    /// The peer's parent reports that the peer's process has exited. The peer is declared dead without a suspicion.
    /// </summary>
    Ended = 8,

    /// <summary>
    /// The connection leads to this node itself, because the address is an alias of this node's address.
    /// </summary>
    Self = 9,

    /// <summary>
    /// The last connection to the peer was closed gracefully, which is normal after an idle period. If the peer has
    /// left, no more replies will arrive.
    /// </summary>
    Finished = 10,
}
