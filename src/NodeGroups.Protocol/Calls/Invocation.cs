namespace NodeGroups.Protocol.Calls;

/// <summary>A call from another node that is running on this node. The object is pooled and reused after the call has
/// ended.</summary>
internal sealed class Invocation : QueuedDeadline<Invocation>
{
    /// <summary>The caller's number of the call.</summary>
    public ulong CallId { get; set; }

    /// <summary>The calls of the same caller.</summary>
    public IncomingCalls Owner { get; set; } = null!;
}
