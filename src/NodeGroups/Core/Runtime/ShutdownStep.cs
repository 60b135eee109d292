namespace NodeGroups.Runtime;

/// <summary>The steps of a node's shutdown that have a time limit, in their order.</summary>
internal enum ShutdownStep
{
    /// <summary>The jobs for this node's keys stop.</summary>
    OwnedWork,

    /// <summary>Other instances copy the distributed cache.</summary>
    Cache,

    /// <summary>The node contacts its seed nodes, and another member takes over its shared values.</summary>
    Values,

    /// <summary>Other members acknowledge the last messages that this node has published, or sent in
    /// channels.</summary>
    Acks,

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

    /// <summary>The loop of received frames ends, and the data folder closes.</summary>
    Receiver,
}
