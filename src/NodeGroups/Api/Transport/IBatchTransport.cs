namespace NodeGroups.Transport;

/// <summary>A transport that can buffer the frames that the node's event loop sends while it processes one batch of
/// events, and write them together.</summary>
internal interface IBatchTransport : ITransport
{
    /// <summary>Sends like <see cref="ITransport.SendAsync"/>, at the end of the batch at the latest. There is one
    /// batch at a time.</summary>
    ValueTask SendInBatchAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken);

    /// <summary>Sends like <see cref="SendInBatchAsync"/>, but never waits for space in the peer's queue.</summary>
    /// <returns>False if the queue is full, so the frame was not sent.</returns>
    bool TrySendInBatch(NodeAddress to, ReadOnlyMemory<byte> frame);

    /// <summary>Ends the batch and sends its frames.</summary>
    void EndBatch();
}
