using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Lets <see cref="MissingRumors"/> postpone a repair request while the rumor is probably still queued, or
/// while the links have no capacity for the reply.</summary>
internal interface IRequestGate
{
    /// <summary>Returns until when a missing rumor may still be queued on its route.</summary>
    MonotonicTime FindQueuedUntil(NodeId origin, ulong sequence, MonotonicTime missingSince, MonotonicTime now);

    /// <summary>Returns whether to request a rumor from its origin before any other holder.</summary>
    bool PrefersOrigin(NodeId origin, ulong sequence, MonotonicTime now);

    /// <inheritdoc cref="RepairWindow.TryRequest"/>
    bool TryRequest(NodeId origin, ulong sequence, NodeId holder, MonotonicTime now);

    /// <inheritdoc cref="RepairWindow.IsReplyExpectedSoon"/>
    bool IsReplyExpectedSoon(NodeId holder, MonotonicTime now);

    /// <inheritdoc cref="RepairWindow.FindRetry"/>
    MonotonicTime FindRetry(MonotonicTime missingSince, MonotonicTime now);
}
