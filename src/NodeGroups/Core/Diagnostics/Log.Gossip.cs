using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about gossip: 1200 to 1299.</summary>
internal static partial class GossipLog
{
    /// <remarks>See <see href="../docs/reference/delivery.md#lost-messages">lost messages</see>.</remarks>
    [LoggerMessage(1200, LogLevel.Warning,
        "This node has lost messages ({Detail}): no member kept them until it could fetch them, or it left the group while "
        + "they were under way. The usual cause is a network partition or a pause that outlasted Gossip.Retention. If the cause "
        + "is load, publish more slowly, or raise Gossip.RetainedRumorsLimit (up to 262,144) or Gossip.RetainedBytesLimit "
        + "on all members, and for large messages Gossip.Large.BytesLimit.")]
    public static partial void RumorLost(ILogger logger, string detail);

    /// <remarks>The members of a group must reach each other directly. See
    /// <see href="../docs/reference/delivery.md#losses-that-cannot-be-counted">what cannot be counted</see>.</remarks>
    [LoggerMessage(1210, LogLevel.Warning,
        "This node may have missed messages of group {Group}: {Reason}. Check the network and the firewalls between "
        + "the group's members.")]
    public static partial void GroupCutOff(ILogger logger, string group, string reason);

    /// <remarks>Correct the strategy if it is your own. Otherwise report the line. If its function has made no instance, the
    /// node uses <c>push</c> for that group.</remarks>
    [LoggerMessage(1201, LogLevel.Error, "A gossip strategy failed, and its decision was skipped: {Detail}")]
    public static partial void StrategyFailed(ILogger logger, string detail, Exception? exception);

    [LoggerMessage(1202, LogLevel.Debug, "Dropped an invalid message: {Detail}")]
    public static partial void MessageDropped(ILogger logger, string detail);

    [LoggerMessage(1203, LogLevel.Debug,
        "Strategy auto chose another route for rumors published here, {Detail}; predicted: {Prediction}.")]
    public static partial void RouteChosen(ILogger logger, string detail, string prediction);

    /// <remarks>Give publisher and subscriber the same type: declare the topic once, in shared code.</remarks>
    [LoggerMessage(1204, LogLevel.Warning,
        "Dropped a message of topic {Topic} from {Sender} ({Count} so far): it is {Payload} and could not be read as "
        + "{Type}. {Cause}")]
    public static partial void MessageUnreadable(
        ILogger logger,
        string topic,
        string sender,
        long count,
        string payload,
        string type,
        string cause,
        Exception? exception);

    /// <remarks>Or give it a larger buffer, or choose
    /// <see href="../docs/gossip.md#slow-subscribers"><c>HoldPublishers</c></see>.</remarks>
    [LoggerMessage(1205, LogLevel.Warning,
        "A subscription to topic {Topic} of group {Group} is full, and drops its oldest messages. Read it faster, or "
        + "dispose it if nothing reads it. Its further drops are only counted.")]
    public static partial void SubscriptionFull(ILogger logger, string topic, string group);

    /// <remarks>See <see href="../docs/calls.md#write-handlers">write handlers</see>.</remarks>
    [LoggerMessage(1206, LogLevel.Warning,
        "Readers of topic {Topic} of group {Group} have blocked {Threads} threads for a second, and this node had to wait "
        + "for one: await instead of blocking.")]
    public static partial void ReaderBlocks(ILogger logger, string topic, string group, int threads);

    /// <remarks>See <see href="../docs/gossip.md#slow-subscribers">slow readers</see>.</remarks>
    [LoggerMessage(1207, LogLevel.Warning,
        "A reader of topic {Topic} of group {Group} took no message for {Seconds} s, and held up a publication of its own node "
        + "in that group. If that reader awaits GossipAsync, it waits for itself: publish in another group. Otherwise, find "
        + "what blocks it.")]
    public static partial void ReaderHoldsOwnNode(ILogger logger, string topic, string group, double seconds);
}
