namespace NodeGroups;

/// <summary>Carries frames between nodes. Delivery is best effort, and ordered within each connection. Implementations
/// must bound their queues and be thread-safe.</summary>
/// <remarks>A transport connects on demand. In a handshake, both sides exchange their cluster ID, node ID, listening
/// address and version. The node trusts the sender that the transport reports for each frame. The only part of a
/// frame's header that a transport must interpret is the lane, which separates membership frames from other frames. The
/// built-in transports also let calls and acknowledgements overtake queued gossip.</remarks>
public interface ITransport : IAsyncDisposable
{
    /// <summary>Gets the address at which this node listens, including the actual port.</summary>
    NodeAddress LocalAddress { get; }

    /// <summary>Queues a frame for a peer, and connects if there is no connection.</summary>
    /// <param name="to">The address at which the peer listens.</param>
    /// <param name="frame">One whole frame, which the transport copies or sends before the task completes. A node
    /// leaves the memory unchanged until then. Membership frames overtake other queued frames.</param>
    /// <param name="cancellationToken">Cancels the wait for room in the queue. The frame is then not sent.</param>
    /// <returns>A task that completes when the frame is queued or dropped. It completes immediately unless the queue is
    /// full.</returns>
    ValueTask SendAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken = default);

    /// <summary>Receives the frames from all peers and the signals about their connections, as one ordered stream. Only
    /// one caller at a time can enumerate the stream.</summary>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <returns>A stream that ends when the transport is disposed. The node keeps the memory of each frame, so the
    /// transport must never change or reuse it.</returns>
    IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken = default);
}
