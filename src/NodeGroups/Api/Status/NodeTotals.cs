namespace NodeGroups;

/// <summary>The totals of a node since it started, or their sum over a group. Immutable.</summary>
public sealed record NodeTotals
{
    /// <summary>Gets the protocol messages received.</summary>
    public long MessagesHandled { get; init; }

    /// <summary>Gets the protocol messages sent.</summary>
    public long MessagesSent { get; init; }

    /// <summary>Gets the bytes sent. 0 if the transport does not count them.</summary>
    public long BytesSent { get; init; }

    /// <summary>Gets the bytes received. 0 if the transport does not count them.</summary>
    public long BytesReceived { get; init; }

    /// <summary>Gets the connections that are open now. 0 if the transport has none.</summary>
    public long Connections { get; init; }

    /// <summary>Gets the connections that this node has opened to others.</summary>
    public long ConnectionsDialled { get; init; }

    /// <summary>Gets the protocol messages dropped because of an error or a limit.</summary>
    public long MessagesDropped { get; init; }

    /// <summary>Gets the gossiped messages published.</summary>
    public long RumorsPublished { get; init; }

    /// <summary>Gets the gossiped messages delivered.</summary>
    public long RumorsDelivered { get; init; }

    /// <summary>Gets the copies received of gossiped messages that were already known.</summary>
    public long RumorsRedundant { get; init; }

    /// <summary>Gets the gossiped messages that could not be repaired.</summary>
    public long RumorsLost { get; init; }

    /// <summary>Gets the gossiped messages dropped because the buffer of a subscription was full.</summary>
    public long RumorsDropped { get; init; }

    /// <summary>Gets the gossiped messages that had to wait before they were published.</summary>
    public long RumorsHeld { get; init; }

    /// <summary>Gets the copies of gossiped messages sent.</summary>
    public long PayloadsSent { get; init; }

    /// <summary>Gets how many of <see cref="PayloadsSent"/> repaired a missing message.</summary>
    public long PayloadsRepaired { get; init; }

    /// <summary>Gets the gossip messages without payload sent, such as digests.</summary>
    public long GossipControlsSent { get; init; }

    /// <summary>Gets the large messages received in full.</summary>
    public long TransfersCompleted { get; init; }

    /// <summary>Gets the large messages abandoned. They count as lost, too.</summary>
    public long TransfersDropped { get; init; }

    /// <summary>Gets the bytes of large messages sent.</summary>
    public long ChunkBytesSent { get; init; }

    /// <summary>Gets the bytes of memory in use for large messages now.</summary>
    public long LargeBytesHeld { get; init; }

    /// <summary>Gets the calls started.</summary>
    public long CallsStarted { get; init; }

    /// <summary>Gets the calls handled.</summary>
    public long CallsServed { get; init; }

    /// <summary>Gets how many of <see cref="CallsStarted"/> the library made, such as requests for a status. 0 from
    /// older nodes.</summary>
    public long LibraryCallsStarted { get; init; }

    /// <summary>Gets how many of <see cref="CallsServed"/> the library handled. 0 from older nodes.</summary>
    public long LibraryCallsServed { get; init; }

    /// <summary>Gets the probes sent.</summary>
    public long ProbesSent { get; init; }

    /// <summary>Gets the probes without an answer.</summary>
    public long ProbesFailed { get; init; }

    /// <summary>Gets the messages and commands that wait for the node's loop now.</summary>
    public long InputsQueued { get; init; }

    /// <summary>Gets the handlers that run now.</summary>
    public long HandlersRunning { get; init; }

    /// <summary>Gets the invocations that wait for a handler now.</summary>
    public long HandlersQueued { get; init; }

    /// <summary>Gets the bytes in use on managed heaps. A process counts once for each of its nodes.</summary>
    public long HeapUsedBytes { get; init; }

    /// <summary>Gets the bytes committed for managed heaps. A process counts once for each of its nodes.</summary>
    public long HeapTotalBytes { get; init; }

    /// <summary>Adds two totals.</summary>
    /// <param name="left">The first.</param>
    /// <param name="right">The second.</param>
    /// <returns>The sum.</returns>
    public static NodeTotals Add(NodeTotals left, NodeTotals right) => new()
    {
        MessagesHandled = left.MessagesHandled + right.MessagesHandled,
        MessagesSent = left.MessagesSent + right.MessagesSent,
        BytesSent = left.BytesSent + right.BytesSent,
        BytesReceived = left.BytesReceived + right.BytesReceived,
        Connections = left.Connections + right.Connections,
        ConnectionsDialled = left.ConnectionsDialled + right.ConnectionsDialled,
        MessagesDropped = left.MessagesDropped + right.MessagesDropped,
        RumorsPublished = left.RumorsPublished + right.RumorsPublished,
        RumorsDelivered = left.RumorsDelivered + right.RumorsDelivered,
        RumorsRedundant = left.RumorsRedundant + right.RumorsRedundant,
        RumorsLost = left.RumorsLost + right.RumorsLost,
        RumorsDropped = left.RumorsDropped + right.RumorsDropped,
        RumorsHeld = left.RumorsHeld + right.RumorsHeld,
        PayloadsSent = left.PayloadsSent + right.PayloadsSent,
        PayloadsRepaired = left.PayloadsRepaired + right.PayloadsRepaired,
        GossipControlsSent = left.GossipControlsSent + right.GossipControlsSent,
        TransfersCompleted = left.TransfersCompleted + right.TransfersCompleted,
        TransfersDropped = left.TransfersDropped + right.TransfersDropped,
        ChunkBytesSent = left.ChunkBytesSent + right.ChunkBytesSent,
        LargeBytesHeld = left.LargeBytesHeld + right.LargeBytesHeld,
        CallsStarted = left.CallsStarted + right.CallsStarted,
        CallsServed = left.CallsServed + right.CallsServed,
        LibraryCallsStarted = left.LibraryCallsStarted + right.LibraryCallsStarted,
        LibraryCallsServed = left.LibraryCallsServed + right.LibraryCallsServed,
        ProbesSent = left.ProbesSent + right.ProbesSent,
        ProbesFailed = left.ProbesFailed + right.ProbesFailed,
        InputsQueued = left.InputsQueued + right.InputsQueued,
        HandlersRunning = left.HandlersRunning + right.HandlersRunning,
        HandlersQueued = left.HandlersQueued + right.HandlersQueued,
        HeapUsedBytes = left.HeapUsedBytes + right.HeapUsedBytes,
        HeapTotalBytes = left.HeapTotalBytes + right.HeapTotalBytes,
    };
}
