namespace NodeGroups;

/// <summary>The reason why a transport refused or closed a connection.</summary>
public enum TransportFailureReason
{
    /// <summary>The bytes are not a handshake of this library, but come from an HTTP client, for example.</summary>
    Garbage = 0,

    /// <summary>The connection ended or broke in the middle of the handshake.</summary>
    Truncated = 1,

    /// <summary>The handshake took longer than <c>Transport:HandshakeTimeout</c>.</summary>
    Timeout = 2,

    /// <summary>The handshake was larger than <c>Transport:HandshakeBytes</c>.</summary>
    TooLarge = 3,

    /// <summary>The peer has another <c>ClusterId</c>.</summary>
    WrongCluster = 4,

    /// <summary>The two nodes have no common version of the handshake.</summary>
    WrongVersion = 5,

    /// <summary>A node connected to itself, as happens when it is one of its own seed nodes.</summary>
    Self = 6,

    /// <summary>A limit of connections, handshakes or file descriptors was reached.</summary>
    Limit = 7,

    /// <summary>A frame was shorter than a header, or longer than <c>Transport:FrameBytes</c>. The connection was
    /// closed.</summary>
    BadFrameLength = 8,

    /// <summary>The other side refused this node.</summary>
    RefusedByPeer = 9,

    /// <summary>The peer advertises the address of another node, and does not answer there.</summary>
    AddressTaken = 10,

    /// <summary>The checksum of a frame was wrong. The connection was closed.</summary>
    BadChecksum = 11,

    /// <summary>A frame had a version that this node cannot read. The connection was closed.</summary>
    BadFrameVersion = 12,

    /// <summary>The content of a frame was not valid. The connection was closed.</summary>
    BadFrame = 13,

    /// <summary>The rest of a frame did not arrive in time. The connection was closed.</summary>
    StalledFrame = 14,

    /// <summary>The other side closed the connection without sending a byte, as health checks and port scans do. This
    /// needs no attention.</summary>
    Silent = 15,

    /// <summary>One side uses a cluster key or certificates, the other does not.</summary>
    NotEncrypted = 16,

    /// <summary>A certificate was not accepted: the peer has another key, or its certificate has expired or names
    /// another node.</summary>
    NotTrusted = 17,
}
