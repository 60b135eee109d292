using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>What a successful handshake has established about the other node and the connection.</summary>
/// <param name="Peer">The node at the other end.</param>
/// <param name="Numbers">The numbers that identify this connection.</param>
/// <param name="IsProven">Whether a dial has shown that the node answers at the address it advertises.</param>
/// <param name="IsIdentityQuery">Whether the dial only identified the listening node, so the connection carries no
/// frames.</param>
internal readonly record struct HandshakeResult(Peer Peer, DialNumbers Numbers, bool IsProven, bool IsIdentityQuery)
{
    /// <summary>Gets the proof of the node's identity.</summary>
    public PeerProof Proof { get; init; } = PeerProof.None;
}
