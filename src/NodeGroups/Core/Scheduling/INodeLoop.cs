using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The part of a node's event loop that calls, handlers and subscriptions use: its clock, and methods that
/// post inputs. Thread-safe.</summary>
internal interface INodeLoop
{
    MonotonicTime Now { get; }

    /// <summary>When the current batch of inputs started. Only code on the node's loop may use it.</summary>
    MonotonicTime BatchStarted { get; }

    Platform Platform { get; }

    SharedRandom Random { get; }

    /// <summary>Is cancelled when the node has stopped.</summary>
    CancellationToken Stopped { get; }

    /// <summary>The tag that tells this node's metrics from those of others in the process.</summary>
    KeyValuePair<string, object?> MetricTag { get; }

    /// <summary>The largest payload that fits into a frame together with its header and names.</summary>
    int PayloadLimit { get; }

    /// <summary>Returns whether a member answers this node late.</summary>
    bool IsSlow(NodeId member);

    /// <summary>Returns whether a peer's queue is so full that a call to it has to wait in
    /// <see cref="ThrottleAsync"/>.</summary>
    bool IsCongested(NodeAddress target);

    /// <summary>Waits for a limited time while a peer's queue is full.</summary>
    ValueTask ThrottleAsync(NodeAddress target, CancellationToken cancellationToken);

    void Post(NodeCommand command, ReadScheduling time = ReadScheduling.Now);

    void Post(ILoopInput input, ReadScheduling time);

    /// <summary>Posts an input, and waits first if the mailbox is full.</summary>
    ValueTask PostAsync(ILoopInput input, ReadScheduling time, CancellationToken cancellationToken);

    /// <summary>Processes what was posted with <see cref="ReadScheduling.AtFlush"/>.</summary>
    void Flush();
}
