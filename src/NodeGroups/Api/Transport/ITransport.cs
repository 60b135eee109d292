namespace NodeGroups;

/// <summary>Carries frames between nodes. Delivery is best effort, and ordered within each connection. Implementations
/// must bound their queues and be thread-safe.</summary>
/// <remarks>A transport connects on demand. In a handshake, both sides exchange their cluster ID, node ID, listening
/// address and version. The transport then vouches for the sender of each frame. From a frame's header, it needs to
/// read only the lane. The built-in transports also let calls and acknowledgements overtake queued gossip.</remarks>
public interface ITransport : IAsyncDisposable
{
    /// <summary>Gets the address at which this node listens, with the port in use.</summary>
    NodeAddress LocalAddress { get; }

    /// <summary>Queues a frame for a peer, and connects if there is no connection.</summary>
    /// <param name="to">The address at which the peer listens.</param>
    /// <param name="frame">One whole frame, which the transport copies or sends before the task completes. A node
    /// leaves the memory unchanged until then. Frames of the membership lane overtake others.</param>
    /// <param name="cancellationToken">Cancels waiting for room in the queue; the frame is not sent then.</param>
    /// <returns>A task that completes when the frame is queued or dropped: at once, unless the queue is full.</returns>
    ValueTask SendAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken = default);

    /// <summary>Receives the frames of all peers, in order with signals about their connections. Only one reader is
    /// allowed.</summary>
    /// <param name="cancellationToken">Cancels the reader.</param>
    /// <returns>A stream that ends when the transport is disposed. The node keeps the memory of each frame, so the
    /// transport must never change or reuse it.</returns>
    IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken = default);
}
