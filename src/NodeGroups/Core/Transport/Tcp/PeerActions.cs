using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>The consequences of a decision of <see cref="PeerState"/>. Carried out without its lock, as it runs other
/// code.</summary>
internal readonly record struct PeerActions
{
    /// <summary>Gets the connection whose writer starts, for frames that wait.</summary>
    public TcpConnection? Writer { get; init; }

    /// <summary>Gets the connection whose writer starts, only to write the close marker.</summary>
    public TcpConnection? Closing { get; init; }

    /// <summary>Gets the connection to break: another node has its address now.</summary>
    public TcpConnection? Replaced { get; init; }

    /// <summary>Gets whether to queue a dial.</summary>
    public bool Dials { get; init; }

    /// <summary>Gets the failure of the last dial, signalled again for a frame dropped since then.</summary>
    public PeerSignal Failure { get; init; }

    /// <summary>Gets the node that <see cref="Failure"/> is about.</summary>
    public NodeId LastId { get; init; }
}
