namespace NodeGroups.Protocol.Calls;

/// <summary>A call from this node that is waiting for its reply. The object is pooled and reused after the call has
/// ended.</summary>
internal sealed class PendingCall : QueuedDeadline<PendingCall>
{
    /// <summary>The shell's token for the call.</summary>
    public long Token { get; set; }

    /// <summary>The number by which the receiver knows the call.</summary>
    public ulong CallId { get; set; }

    /// <summary>The calls to the same peer, this one among them.</summary>
    public OutgoingCalls Owner { get; set; } = null!;

    /// <summary>The request, while it is held back until a connection is open; otherwise null.</summary>
    public RequestContent? Held { get; set; }

    /// <summary>The size of the request's <see cref="CallHeaders"/> frame; 0 if it has none.</summary>
    public int HeaderBytes { get; set; }

    /// <summary>When the request was given to the transport; <see cref="MonotonicTime.Never"/> if the peer cannot
    /// have run it.</summary>
    public MonotonicTime SentAt { get; set; }
}
