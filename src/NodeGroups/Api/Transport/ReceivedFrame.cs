using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>A frame received from a peer, or a signal about the connection to that peer.</summary>
/// <param name="From">The peer. Its ID is <see cref="NodeId.None"/> if a connection attempt failed and no node has
/// responded at the address before.</param>
/// <param name="Frame">One whole frame, in memory that is not changed or reused. Empty for a signal.</param>
/// <param name="Signal">The signal; <see cref="PeerSignal.None"/> for a frame.</param>
/// <remarks>
/// <para>A transport reports <see cref="PeerSignal.Connected"/> after each handshake. When the connection ends, it
/// reports <see cref="PeerSignal.Closed"/> if the peer has closed it between two frames, and otherwise
/// <see cref="PeerSignal.Reset"/>.</para>
/// <para>If a connection attempt fails, the transport reports <see cref="PeerSignal.Refused"/> only if it is sure that
/// no process listens at the address, <see cref="PeerSignal.Rejected"/> if either end has rejected the handshake,
/// <see cref="PeerSignal.Self"/> if the address leads to this node, and otherwise
/// <see cref="PeerSignal.TimedOut"/>.</para>
/// <para>If a node with a different ID has taken over an address, the transport reports
/// <see cref="PeerSignal.Replaced"/> for the former node.</para>
/// </remarks>
public readonly record struct ReceivedFrame(Peer From, ReadOnlyMemory<byte> Frame, PeerSignal Signal = PeerSignal.None);
