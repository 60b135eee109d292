namespace NodeGroups.Runtime;

/// <summary>The parts of a node's shutdown, in their order.</summary>
internal enum EndPart
{
    /// <summary>Another member takes over this node's shared values.</summary>
    Values,

    /// <summary>Other members confirm the messages that this node published last.</summary>
    Receipts,

    /// <summary>Handlers finish. Calls are still accepted from nodes that do not know yet that this one
    /// leaves.</summary>
    Handlers,

    /// <summary>Services are removed.</summary>
    Services,

    /// <summary>Child nodes stop.</summary>
    Children,

    /// <summary>The node notifies the others that it has left.</summary>
    Leaving,

    /// <summary>The transport sends what is queued, and closes.</summary>
    Transport,

    /// <summary>The loop of received frames ends.</summary>
    Receiver,
}
