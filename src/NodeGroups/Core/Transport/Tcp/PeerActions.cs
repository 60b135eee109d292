using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>The side effects that <see cref="PeerState"/> has decided on, such as starting a writer or a dial.
/// <see cref="TcpPeer"/> performs them outside the lock, because they run other code.</summary>
internal readonly record struct PeerActions
{
    /// <summary>Gets the connection whose writer must start to send queued frames.</summary>
    public TcpConnection? Writer { get; init; }

    /// <summary>Gets the connection whose writer must start only to send the close marker.</summary>
    public TcpConnection? Closing { get; init; }

    /// <summary>Gets the connection to abort because another node has taken its address.</summary>
    public TcpConnection? Replaced { get; init; }

    /// <summary>Gets whether to queue a dial.</summary>
    public bool Dials { get; init; }

    /// <summary>Gets the last dial's failure, which must be signalled again because a frame was dropped.</summary>
    public PeerSignal Failure { get; init; }

    /// <summary>Gets the node that <see cref="Failure"/> is about.</summary>
    public NodeId LastId { get; init; }
}
