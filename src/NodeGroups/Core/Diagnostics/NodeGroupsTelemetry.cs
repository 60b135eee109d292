namespace NodeGroups;

/// <summary>The names of metrics, activities and their tags.</summary>
/// <remarks>For OpenTelemetry, call <c>AddMeter(NodeGroupsTelemetry.SourceName)</c> and
/// <c>AddSource(NodeGroupsTelemetry.SourceName)</c>.</remarks>
public static class NodeGroupsTelemetry
{
    /// <summary>The name of the meter and of the activity source.</summary>
    public const string SourceName = "NodeGroups";

    /// <summary>The number of members, tagged by status: <c>alive</c>, <c>suspect</c> or <c>failed</c>. Alert on
    /// <c>failed</c>, which matches the count in the CLI and on the live page. A member that shut down gracefully does
    /// not count as failed.</summary>
    /// <remarks>A gauge, tagged by <see cref="StatusTag"/>.</remarks>
    public const string Members = "nodegroups.members";

    /// <summary>The number of other members, tagged by the ID of the
    /// <see href="../docs/security.md#replace-a-key">cluster key</see> that each member used last. The tag is
    /// <c>plain</c> for a member without encryption, and <c>unmet</c> for a member that has had no connection with this
    /// node yet.</summary>
    /// <remarks>A gauge, tagged by <see cref="KeyTag"/>.</remarks>
    public const string MembersKeys = "nodegroups.members.keys";

    /// <summary>The number of members that this node considers
    /// <see href="../docs/reference/membership.md#slow-members">slow</see>, tagged by the member's name. While no
    /// member is slow, a series with an empty tag has the value 0.</summary>
    /// <remarks>A gauge, tagged by <see cref="MemberTag"/>.</remarks>
    public const string MembersSlow = "nodegroups.members.slow";

    /// <summary>The number of keys whose <see href="../docs/owners.md">job</see> is running on this node, in all
    /// groups. A job does not count if it has returned, or if it is waiting to start or to restart after an
    /// exception.</summary>
    /// <remarks>A gauge.</remarks>
    public const string OwnersKeys = "nodegroups.owners.keys";

    /// <summary>The number of messages that were delivered to this node, including the messages that the node published
    /// itself.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsDelivered = "nodegroups.rumors.delivered";

    /// <summary>The number of duplicate copies of messages that this node received. Most strategies send some
    /// duplicates on purpose.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsRedundant = "nodegroups.rumors.redundant";

    /// <summary>The number of received messages that had the same ID as a known message, but different content. Such
    /// messages indicate a faulty or malicious node.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsContradicted = "nodegroups.rumors.contradicted";

    /// <summary>The number of messages that this node missed and then fetched from another member.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsRepaired = "nodegroups.rumors.repaired";

    /// <summary>The number of messages that this node missed and
    /// <see href="../docs/reference/delivery.md#lost-messages">can no longer fetch</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsLost = "nodegroups.rumors.lost";

    /// <summary>The number of messages that this node rejected because too many unknown nodes published at the same
    /// time. See <c>Gossip:StrangersLimit</c> in the
    /// <see href="../docs/reference/options.md#recognizing-duplicates">options</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsRefused = "nodegroups.rumors.refused";

    /// <summary>The number of messages that subscriptions dropped because a
    /// <see href="../docs/gossip.md#slow-subscribers">subscriber was too slow</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsDropped = "nodegroups.rumors.dropped";

    /// <summary>The number of messages that <see href="../docs/reference/delivery.md#back-pressure">had to wait</see>
    /// before this node could publish them.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsHeld = "nodegroups.rumors.held";

    /// <summary>The number of messages that this node published, tagged by route: <c>broadcast</c>, <c>ring</c>,
    /// <c>tree</c> or <c>striped</c>. Large messages count as <c>striped</c> with every strategy. A route through zones
    /// counts as <c>broadcast</c>, and a stream that alternates between two trees counts as <c>tree</c>.</summary>
    /// <remarks>A counter, tagged by <see cref="StrategyTag"/>.</remarks>
    public const string RumorsPlanned = "nodegroups.rumors.planned";

    /// <summary>The predicted probability, from 0 to 1, that a message reaches all members without repair. The
    /// prediction is for the last message for which this node chose a route.</summary>
    /// <remarks>A gauge.</remarks>
    public const string PlanReliability = "nodegroups.plan.reliability";

    /// <summary>The predicted number of forwarding rounds (hops) that a message needs to reach all members. The
    /// prediction is for the last message for which this node chose a route.</summary>
    /// <remarks>A gauge.</remarks>
    public const string PlanRounds = "nodegroups.plan.rounds";

    /// <summary>The predicted number of bytes that the average member sends to spread a message. The prediction is for
    /// the last message for which this node chose a route.</summary>
    /// <remarks>A gauge, in bytes.</remarks>
    public const string PlanBytes = "nodegroups.plan.bytes";

    /// <summary>The fraction of messages that the network loses, from 0 to 1. The node estimates the fraction from its
    /// probes.</summary>
    /// <remarks>A gauge.</remarks>
    public const string MessageLoss = "nodegroups.messages.loss";

    /// <summary>The number of <see href="../docs/gossip.md#large-messages">large messages</see> that this node received
    /// in full from other nodes.</summary>
    /// <remarks>A counter.</remarks>
    public const string TransfersCompleted = "nodegroups.transfers.completed";

    /// <summary>The number of large messages whose transfer this node abandoned. These messages also count as
    /// lost.</summary>
    /// <remarks>A counter.</remarks>
    public const string TransfersDropped = "nodegroups.transfers.dropped";

    /// <summary>The memory that large messages use on this node, in bytes.</summary>
    /// <remarks>A gauge, in bytes.</remarks>
    public const string TransfersHeld = "nodegroups.transfers.held";

    /// <summary>The number of frames that this node dropped, tagged by
    /// <see href="../docs/reference/metrics.md#why-a-frame-was-dropped">reason</see>.</summary>
    /// <remarks>A counter, tagged by <see cref="ReasonTag"/>.</remarks>
    public const string FramesDropped = "nodegroups.frames.dropped";

    /// <summary>The number of connections that were rejected, or were closed because of an error. The metric is tagged
    /// by <see href="../docs/reference/metrics.md#why-a-connection-failed">reason</see>.</summary>
    /// <remarks>A counter, tagged by <see cref="ReasonTag"/>.</remarks>
    public const string ConnectionsFailed = "nodegroups.connections.failed";

    /// <summary>The number of times that this node failed to connect to another node.</summary>
    /// <remarks>A counter.</remarks>
    public const string DialsFailed = "nodegroups.dials.failed";

    /// <summary>The number of open connections to other nodes.</summary>
    /// <remarks>A gauge.</remarks>
    public const string Connections = "nodegroups.connections";

    /// <summary>The number of bytes that this node sent and received in frames, tagged by direction: <c>transmit</c> or
    /// <c>receive</c>.</summary>
    /// <remarks>A counter, in bytes, tagged by <see cref="DirectionTag"/>.</remarks>
    public const string NetworkIO = "nodegroups.network.io";

    /// <summary>The number of items that are queued in this node, tagged by queue. The queues hold unprocessed messages
    /// and commands (<c>inputs</c>), calls that are waiting for a handler (<c>handlers</c>), frames for slow peers
    /// (<c>frames</c>), unread messages (<c>subscriptions</c>), and unacknowledged channel messages
    /// (<c>channels</c>).</summary>
    /// <remarks>A gauge, tagged by <see cref="QueueTag"/>.</remarks>
    public const string QueueLength = "nodegroups.queue.length";

    /// <summary>The duration of the calls that this node made, in seconds, tagged by method.</summary>
    /// <remarks>A histogram, in seconds, tagged by <see cref="MethodTag"/>.</remarks>
    public const string ClientCallDuration = "rpc.client.call.duration";

    /// <summary>The time for which this node's handlers ran, in seconds, tagged by method. A call that was rejected
    /// before its handler ran is recorded with a duration of zero. A method that has no handler is tagged
    /// <c>_OTHER</c>.</summary>
    /// <remarks>A histogram, in seconds, tagged by <see cref="MethodTag"/>.</remarks>
    public const string ServerCallDuration = "rpc.server.call.duration";

    /// <summary>The duration of the calls that this node made, in seconds, tagged by outcome instead of by method. The
    /// smallest bucket is 0.1 ms, compared with 5 ms for <c>rpc.client.call.duration</c> and
    /// <c>rpc.server.call.duration</c>.</summary>
    /// <remarks>A histogram, in seconds, tagged by <see cref="StatusTag"/>.</remarks>
    public const string CallDuration = "nodegroups.call.duration";

    /// <summary>The number of probes that this node started.</summary>
    /// <remarks>A counter.</remarks>
    public const string ProbesSent = "nodegroups.probe.sent";

    /// <summary>The number of this node's probes that got no reply.</summary>
    /// <remarks>A counter.</remarks>
    public const string ProbesFailed = "nodegroups.probe.failed";

    /// <summary>The round-trip time of this node's probes, in seconds. Only probes that the probed member answered
    /// directly are recorded.</summary>
    /// <remarks>A histogram, in seconds.</remarks>
    public const string ProbeDuration = "nodegroups.probe.duration";

    /// <summary>The number of times that a handler threw an exception, tagged by method.</summary>
    /// <remarks>A counter, tagged by <see cref="MethodTag"/>.</remarks>
    public const string HandlersFailed = "nodegroups.handlers.failed";

    /// <summary>The number of times that a <see href="../docs/gossip.md#publish-and-subscribe">subscriber</see> or its
    /// <c>OnLoss</c> callback threw an exception, tagged by topic.</summary>
    /// <remarks>A counter, tagged by <see cref="TopicTag"/>.</remarks>
    public const string SubscribersFailed = "nodegroups.subscribers.failed";

    /// <summary>The number of entries of <c>tracestate</c> and baggage that a call or message did not
    /// <see href="../docs/monitoring.md#traces">propagate</see>, because they were too large, or a queue had no
    /// memory for them.</summary>
    /// <remarks>A counter.</remarks>
    public const string TraceEntriesOmitted = "nodegroups.traces.omitted";

    /// <summary>The startup duration of child processes, in seconds, tagged by outcome. The tag is <c>Up</c> if the
    /// child started. Otherwise, the tag is the
    /// <see href="../docs/reference/programs.md#why-a-child-failed-to-start">reason for the failure</see>.</summary>
    /// <remarks>A histogram, in seconds, tagged by <see cref="StatusTag"/>.</remarks>
    public const string SpawnDuration = "nodegroups.spawn.duration";

    /// <summary>The number of shared values in all maps of a group, tagged by group. Removed values and the tags of
    /// nodes do not count. The <see href="../docs/values.md#limits">limit</see> is 16,384 values per group.</summary>
    /// <remarks>A gauge, tagged by <see cref="GroupTag"/>.</remarks>
    public const string ValuesEntries = "nodegroups.values.entries";

    /// <summary>The size of a group's shared values and their keys, in bytes, tagged by group. The limit is 16 MiB per
    /// group.</summary>
    /// <remarks>A gauge, in bytes, tagged by <see cref="GroupTag"/>.</remarks>
    public const string ValuesBytes = "nodegroups.values.bytes";

    /// <summary>The number of changes to shared values that are not yet saved in this node's data folder. If the node
    /// has no data folder, the number is 0.</summary>
    /// <remarks>A gauge.</remarks>
    public const string ValuesUnstored = "nodegroups.values.unstored";

    /// <summary>The number of times that this node set or removed a shared value. The metric is tagged by
    /// <see href="../docs/values.md#guarantees">how durable the change was</see>: <c>copied</c>, <c>stored</c>,
    /// <c>copied-and-stored</c> or <c>unconfirmed</c>.</summary>
    /// <remarks>A counter, tagged by <see cref="StatusTag"/>.</remarks>
    public const string ValuesWrites = "nodegroups.values.writes";

    /// <summary>The number of shared values that this node rejected or ignored, tagged by reason.</summary>
    /// <remarks>A counter, tagged by <see cref="ReasonTag"/>.</remarks>
    public const string ValuesRefused = "nodegroups.values.refused";

    /// <summary>The number of messages that <see href="../docs/channels.md#when-something-fails">channels</see>
    /// dropped, tagged by reason. The reason is <c>unconfirmed</c> if the receiver did not acknowledge the message in
    /// time, and <c>closed</c> if the receiver had closed the channel.</summary>
    /// <remarks>A counter, tagged by <see cref="ReasonTag"/>.</remarks>
    public const string ChannelsDropped = "nodegroups.channels.dropped";

    /// <summary>The tag for the node's name. Every metric has this tag. If two nodes in a process have the same name,
    /// the second node appears as <c>name#2</c>.</summary>
    public const string NodeTag = "nodegroups.node";

    /// <summary>The tag for the ID of the cluster key that a member used last. The value is <c>plain</c> for a member
    /// without encryption, and <c>unmet</c> for a member that has had no connection with this node yet.</summary>
    public const string KeyTag = "nodegroups.key";

    /// <summary>The tag for the name of another member.</summary>
    public const string MemberTag = "nodegroups.member";

    /// <summary>The tag for a status. Depending on the metric, the value is the status of a member, or the outcome of a
    /// call, of a write, or of starting a child process.</summary>
    public const string StatusTag = "nodegroups.status";

    /// <summary>The tag for the route of a message: <c>broadcast</c>, <c>ring</c>, <c>tree</c> or
    /// <c>striped</c>.</summary>
    public const string StrategyTag = "nodegroups.strategy";

    /// <summary>The tag for the reason why something was dropped or rejected: a frame, a message, a connection or a
    /// shared value.</summary>
    public const string ReasonTag = "nodegroups.reason";

    /// <summary>The tag for the direction of network traffic: <c>transmit</c> or <c>receive</c>.</summary>
    public const string DirectionTag = "network.io.direction";

    /// <summary>The tag for the queue that the metric <see cref="QueueLength"/> measures: <c>inputs</c>,
    /// <c>handlers</c>, <c>frames</c>, <c>subscriptions</c> or <c>channels</c>.</summary>
    public const string QueueTag = "nodegroups.queue";

    /// <summary>The tag for the method of a call or handler. The value is <c>_OTHER</c> for calls to methods that have
    /// no handler on this node.</summary>
    public const string MethodTag = "rpc.method";

    /// <summary>The tag for the topic of a message.</summary>
    public const string TopicTag = "nodegroups.topic";

    /// <summary>The tag for the name of a group. The metrics of shared values have this tag, and so do the traces of
    /// calls in a group.</summary>
    public const string GroupTag = "nodegroups.group";
}
