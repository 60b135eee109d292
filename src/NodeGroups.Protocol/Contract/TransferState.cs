namespace NodeGroups;

/// <summary>The state of a large message's transfer on one node.</summary>
public enum TransferState
{
    /// <summary>The message has been announced, and the transfer is waiting for memory
    /// (<c>Gossip.Large.BytesLimit</c>).</summary>
    Waiting = 1,

    /// <summary>Chunks are being sent or received.</summary>
    Running = 2,

    /// <summary>The transfer is complete. On a receiver, the whole message has been delivered. On the publisher, every
    /// chunk has been sent once.</summary>
    Completed = 3,

    /// <summary>The transfer was abandoned. An incoming message is not delivered on this node.</summary>
    Dropped = 4,
}
