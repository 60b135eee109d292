using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log entries about gossip: 1200 to 1299.</summary>
internal static partial class GossipLog
{
    /// <remarks>For large messages, raise <c>Gossip.Large.BytesLimit</c>. <c>Gossip.RetainedRumorsLimit</c> can be at
    /// most 262,144. A node also loses the messages that are in transit when it leaves a group. See
    /// <see href="../docs/reference/delivery.md#lost-messages">lost messages</see>.</remarks>
    [LoggerMessage(1200, LogLevel.Warning,
        "This node lost messages ({Detail}), usually because the other members discarded them before this node could "
        + "fetch them. If the cause was a network partition or a process pause, raise Gossip.Retention. If the cause "
        + "was load, publish more slowly, or raise Gossip.RetainedRumorsLimit or Gossip.RetainedBytesLimit on all "
        + "members.")]
    public static partial void RumorLost(ILogger logger, string detail);

    /// <remarks>The members of a group must be able to reach each other directly. See
    /// <see href="../docs/reference/delivery.md#losses-that-cannot-be-counted">losses that cannot be
    /// counted</see>.</remarks>
    [LoggerMessage(1210, LogLevel.Warning,
        "This node may have missed messages of group {Group}: {Reason}. Check the network and the firewalls between "
        + "the group's members.")]
    public static partial void GroupCutOff(ILogger logger, string group, string reason);

    /// <remarks>If it is a custom strategy, fix it. Otherwise, report this log entry as a bug. If the strategy's
    /// factory did not create an instance, the node uses <c>push</c> for that group.</remarks>
    [LoggerMessage(1201, LogLevel.Error, "A gossip strategy failed, and its decision was skipped: {Detail}")]
    public static partial void StrategyFailed(ILogger logger, string detail, Exception? exception);

    [LoggerMessage(1202, LogLevel.Debug, "Dropped an invalid message: {Detail}")]
    public static partial void MessageDropped(ILogger logger, string detail);

    [LoggerMessage(1203, LogLevel.Debug,
        "The strategy auto chose a different route for this node's messages {Detail}. Prediction: {Prediction}.")]
    public static partial void RouteChosen(ILogger logger, string detail, string prediction);

    /// <remarks>The publisher and the subscriber must use the same type. Declare the topic once, in shared
    /// code.</remarks>
    [LoggerMessage(1204, LogLevel.Warning,
        "Dropped a message of topic {Topic} from {Sender} ({Count} so far), because it could not be read as {Type}. "
        + "The payload is {Payload}. {Cause}")]
    public static partial void MessageUnreadable(
        ILogger logger,
        string topic,
        string sender,
        long count,
        string payload,
        string type,
        string cause,
        Exception? exception);

    /// <remarks>Alternatively, give the subscription a larger buffer, or choose
    /// <see href="../docs/gossip.md#slow-subscribers"><c>HoldPublishers</c></see>. Each subscription logs this warning
    /// once.</remarks>
    [LoggerMessage(1205, LogLevel.Warning,
        "The buffer of a subscription to topic {Topic} in group {Group} is full, so its oldest messages are being "
        + "dropped. Read the subscription faster, or dispose it if it is unused. This is logged once, and counted in "
        + "the metric nodegroups.rumors.dropped.")]
    public static partial void SubscriptionFull(ILogger logger, string topic, string group);

    /// <remarks>See <see href="../docs/calls.md#write-handlers">write handlers</see>.</remarks>
    [LoggerMessage(1206, LogLevel.Warning,
        "Subscribers of topic {Topic} in group {Group} blocked {Threads} thread pool threads for a second, so this "
        + "node had to wait for a free thread. Use await in the subscribers instead of blocking.")]
    public static partial void ReaderBlocks(ILogger logger, string topic, string group, int threads);

    /// <remarks>See <see href="../docs/gossip.md#slow-subscribers">slow subscribers</see>.</remarks>
    [LoggerMessage(1207, LogLevel.Warning,
        "A subscriber of topic {Topic} in group {Group} read no message for {Seconds} s, so calls to GossipAsync in "
        + "that group had to wait on this node. If the subscriber awaits GossipAsync in the same group, it is waiting "
        + "for itself, so make it publish in another group. Otherwise, find out what blocks the subscriber.")]
    public static partial void ReaderHoldsOwnNode(ILogger logger, string topic, string group, double seconds);
}
