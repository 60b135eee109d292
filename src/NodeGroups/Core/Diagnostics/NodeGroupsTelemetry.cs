namespace NodeGroups;

/// <summary>The names of metrics, activities and their tags.</summary>
/// <remarks>For OpenTelemetry, call <c>AddMeter(NodeGroupsTelemetry.SourceName)</c> and
/// <c>AddSource(NodeGroupsTelemetry.SourceName)</c>.</remarks>
public static class NodeGroupsTelemetry
{
    /// <summary>The name of the meter and of the activity source.</summary>
    public const string SourceName = "NodeGroups";

    /// <summary>The members that are <c>alive</c>, <c>suspect</c> or <c>failed</c>. Alert on <c>failed</c>, which is
    /// the number that the CLI and the live page show, and excludes members that shut down gracefully.</summary>
    /// <remarks>A gauge, by <see cref="StatusTag"/>.</remarks>
    public const string Members = "nodegroups.members";

    /// <summary>The other members, by the ID of the <see href="../docs/security.md#replace-a-key">cluster key</see>
    /// that they used last. The tag is <c>plain</c> without encryption, and <c>unmet</c> before the first
    /// connection.</summary>
    /// <remarks>A gauge, by <see cref="KeyTag"/>.</remarks>
    public const string MembersKeys = "nodegroups.members.keys";

    /// <summary>The members that this node considers
    /// <see href="../docs/reference/membership.md#slow-members">slow</see>, by name. While no member is slow, the value
    /// is 0 and the tag is empty.</summary>
    /// <remarks>A gauge, by <see cref="MemberTag"/>.</remarks>
    public const string MembersSlow = "nodegroups.members.slow";

    /// <summary>The keys whose <see href="../docs/owners.md">job</see> is running on this node, in all groups. A job
    /// does not count while it waits to start or to restart after an exception, or after it has returned.</summary>
    /// <remarks>A gauge.</remarks>
    public const string OwnersKeys = "nodegroups.owners.keys";

    /// <summary>The messages that were delivered to this node, including its own.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsDelivered = "nodegroups.rumors.delivered";

    /// <summary>The duplicate copies of messages that this node received. Most strategies send some duplicates on
    /// purpose.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsRedundant = "nodegroups.rumors.redundant";

    /// <summary>The received copies that had the ID of a known message but different content. They indicate a faulty or
    /// malicious node.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsContradicted = "nodegroups.rumors.contradicted";

    /// <summary>The messages that this node missed and then fetched from another member.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsRepaired = "nodegroups.rumors.repaired";

    /// <summary>The messages that the node has missed and <see href="../docs/reference/delivery.md#lost-messages">can no longer
    /// fetch</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsLost = "nodegroups.rumors.lost";

    /// <summary>The messages that were rejected because too many unknown nodes published at the same time. See
    /// <c>Gossip:StrangersLimit</c> in the
    /// <see href="../docs/reference/options.md#recognizing-duplicates">options</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsRefused = "nodegroups.rumors.refused";

    /// <summary>The messages that a subscription dropped because its
    /// <see href="../docs/gossip.md#slow-subscribers">subscriber was too slow</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsDropped = "nodegroups.rumors.dropped";

    /// <summary>The messages that <see href="../docs/reference/delivery.md#back-pressure">had to wait</see> before this
    /// node could publish them.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsHeld = "nodegroups.rumors.held";

    /// <summary>The messages that this node published, by route: <c>broadcast</c>, <c>ring</c> or <c>tree</c>. The
    /// route through zones counts as <c>broadcast</c>, and twin trees count as <c>tree</c>. Large messages count as
    /// <c>striped</c> with every strategy.</summary>
    /// <remarks>A counter, by <see cref="StrategyTag"/>.</remarks>
    public const string RumorsPlanned = "nodegroups.rumors.planned";

    /// <summary>The predicted probability that a message reaches all members without any member having to fetch it. The
    /// value is for the latest message whose route this node planned.</summary>
    /// <remarks>A gauge.</remarks>
    public const string PlanReliability = "nodegroups.plan.reliability";

    /// <summary>The predicted number of hops from node to node for the latest message whose route this node
    /// planned.</summary>
    /// <remarks>A gauge.</remarks>
    public const string PlanRounds = "nodegroups.plan.rounds";

    /// <summary>The predicted number of bytes that each member sends for the latest message whose route this node
    /// planned.</summary>
    /// <remarks>A gauge, in bytes.</remarks>
    public const string PlanBytes = "nodegroups.plan.bytes";

    /// <summary>The fraction of messages that the network loses, estimated from this node's probes.</summary>
    /// <remarks>A gauge.</remarks>
    public const string MessageLoss = "nodegroups.messages.loss";

    /// <summary>The <see href="../docs/gossip.md#large-messages">large messages</see> that this node received in full
    /// from other nodes.</summary>
    /// <remarks>A counter.</remarks>
    public const string TransfersCompleted = "nodegroups.transfers.completed";

    /// <summary>The large messages that the node abandoned. They also count as lost.</summary>
    /// <remarks>A counter.</remarks>
    public const string TransfersDropped = "nodegroups.transfers.dropped";

    /// <summary>The memory that large messages use on this node.</summary>
    /// <remarks>A gauge, in bytes.</remarks>
    public const string TransfersHeld = "nodegroups.transfers.held";

    /// <summary>The frames that the node has dropped, by
    /// <see href="../docs/reference/metrics.md#why-a-frame-was-dropped">reason</see>.</summary>
    /// <remarks>A counter, by <see cref="ReasonTag"/>.</remarks>
    public const string FramesDropped = "nodegroups.frames.dropped";

    /// <summary>The connections that were rejected, or closed because of an error, by
    /// <see href="../docs/reference/metrics.md#why-a-connection-failed">reason</see>.</summary>
    /// <remarks>A counter, by <see cref="ReasonTag"/>.</remarks>
    public const string ConnectionsFailed = "nodegroups.connections.failed";

    /// <summary>This node's failed connection attempts.</summary>
    /// <remarks>A counter.</remarks>
    public const string DialsFailed = "nodegroups.dials.failed";

    /// <summary>The open connections to other nodes.</summary>
    /// <remarks>A gauge.</remarks>
    public const string Connections = "nodegroups.connections";

    /// <summary>The bytes of the frames that the node has sent (<c>transmit</c>) and received (<c>receive</c>).</summary>
    /// <remarks>A counter, in bytes, by <see cref="DirectionTag"/>.</remarks>
    public const string NetworkIO = "nodegroups.network.io";

    /// <summary>The items that are queued in the node: messages and commands that it has yet to process
    /// (<c>inputs</c>), calls that are waiting for a handler (<c>handlers</c>), frames for slow peers (<c>frames</c>),
    /// unread messages (<c>subscriptions</c>), and messages that members have not acknowledged
    /// (<c>channels</c>).</summary>
    /// <remarks>A gauge, by <see cref="QueueTag"/>.</remarks>
    public const string QueueLength = "nodegroups.queue.length";

    /// <summary>How long this node's calls took.</summary>
    /// <remarks>A histogram, in seconds, by <see cref="MethodTag"/>.</remarks>
    public const string ClientCallDuration = "rpc.client.call.duration";

    /// <summary>How long this node's handlers ran. A call that was rejected before its handler ran is recorded with a
    /// duration of zero, and a method that has no handler appears as <c>_OTHER</c>.</summary>
    /// <remarks>A histogram, in seconds, by <see cref="MethodTag"/>.</remarks>
    public const string ServerCallDuration = "rpc.server.call.duration";

    /// <summary>How long this node's calls took, by outcome only. The buckets start at 0.1 ms, whereas the buckets of
    /// the two <c>rpc.</c> metrics start at 5 ms.</summary>
    /// <remarks>A histogram, in seconds, by <see cref="StatusTag"/>.</remarks>
    public const string CallDuration = "nodegroups.call.duration";

    /// <summary>The probes that this node has started.</summary>
    /// <remarks>A counter.</remarks>
    public const string ProbesSent = "nodegroups.probe.sent";

    /// <summary>The probes that got no reply.</summary>
    /// <remarks>A counter.</remarks>
    public const string ProbesFailed = "nodegroups.probe.failed";

    /// <summary>The round-trip time of each probe that the member answered directly.</summary>
    /// <remarks>A histogram, in seconds.</remarks>
    public const string ProbeDuration = "nodegroups.probe.duration";

    /// <summary>How often a handler threw an exception.</summary>
    /// <remarks>A counter, by <see cref="MethodTag"/>.</remarks>
    public const string HandlersFailed = "nodegroups.handlers.failed";

    /// <summary>How often a <see href="../docs/gossip.md#publish-and-subscribe">subscriber</see> or its <c>OnLoss</c>
    /// callback threw an exception.</summary>
    /// <remarks>A counter, by <see cref="TopicTag"/>.</remarks>
    public const string SubscribersFailed = "nodegroups.subscribers.failed";

    /// <summary>How long each child process took to start. The tag is <c>Up</c>, or the
    /// <see href="../docs/reference/programs.md#why-a-child-failed-to-start">reason why the child failed to
    /// start</see>.</summary>
    /// <remarks>A histogram, in seconds, by <see cref="StatusTag"/>.</remarks>
    public const string SpawnDuration = "nodegroups.spawn.duration";

    /// <summary>The shared values in all maps of a group, excluding removed values and node tags. The
    /// <see href="../docs/values.md#limits">limit</see> is 16,384.</summary>
    /// <remarks>A gauge, by <see cref="GroupTag"/>.</remarks>
    public const string ValuesEntries = "nodegroups.values.entries";

    /// <summary>The size of the shared values with their keys. The limit is 16 MiB.</summary>
    /// <remarks>A gauge, in bytes, by <see cref="GroupTag"/>.</remarks>
    public const string ValuesBytes = "nodegroups.values.bytes";

    /// <summary>The changes to shared values that are not yet saved in this node's data folder. Without a data folder,
    /// the value is 0.</summary>
    /// <remarks>A gauge.</remarks>
    public const string ValuesUnstored = "nodegroups.values.unstored";

    /// <summary>This node's writes and removals of shared values, by <see href="../docs/values.md#guarantees">what was
    /// acknowledged</see>: <c>copied</c>, <c>stored</c>, <c>copied-and-stored</c> or <c>unconfirmed</c>.</summary>
    /// <remarks>A counter, by <see cref="StatusTag"/>.</remarks>
    public const string ValuesWrites = "nodegroups.values.writes";

    /// <summary>The shared values that this node rejected or ignored, by reason.</summary>
    /// <remarks>A counter, by <see cref="ReasonTag"/>.</remarks>
    public const string ValuesRefused = "nodegroups.values.refused";

    /// <summary>The messages that <see href="../docs/channels.md#when-something-fails">channels</see> dropped, because
    /// the receiving member did not acknowledge them in time (<c>unconfirmed</c>) or had closed the channel
    /// (<c>closed</c>).</summary>
    /// <remarks>A counter, by <see cref="ReasonTag"/>.</remarks>
    public const string ChannelsDropped = "nodegroups.channels.dropped";

    /// <summary>The tag for the node's name, which all metrics have. If two nodes of a process have the same name, the
    /// second appears as <c>name#2</c>.</summary>
    public const string NodeTag = "nodegroups.node";

    /// <summary>The tag for the ID of a cluster key. The value is <c>plain</c> without encryption, and <c>unmet</c>
    /// before the first connection.</summary>
    public const string KeyTag = "nodegroups.key";

    /// <summary>The tag for the name of another member.</summary>
    public const string MemberTag = "nodegroups.member";

    /// <summary>The tag for the status of a member, or for the outcome of a call, a write or the startup of a child
    /// process.</summary>
    public const string StatusTag = "nodegroups.status";

    /// <summary>The tag for the route of a message: <c>broadcast</c>, <c>ring</c>, <c>tree</c> or
    /// <c>striped</c>.</summary>
    public const string StrategyTag = "nodegroups.strategy";

    /// <summary>The tag for the reason why a frame or message was dropped, or why a connection or shared value was
    /// rejected.</summary>
    public const string ReasonTag = "nodegroups.reason";

    /// <summary>The tag for the direction of network traffic: <c>transmit</c> or <c>receive</c>.</summary>
    public const string DirectionTag = "network.io.direction";

    /// <summary>The tag that names a queue of <see cref="QueueLength"/>: <c>inputs</c>, <c>handlers</c>, <c>frames</c>,
    /// <c>subscriptions</c> or <c>channels</c>.</summary>
    public const string QueueTag = "nodegroups.queue";

    /// <summary>The tag for the method of a call or handler. The value is <c>_OTHER</c> for calls to methods that have
    /// no handler on this node.</summary>
    public const string MethodTag = "rpc.method";

    /// <summary>The tag for the topic of a message.</summary>
    public const string TopicTag = "nodegroups.topic";

    /// <summary>The tag for the group of a call or of shared values.</summary>
    public const string GroupTag = "nodegroups.group";
}
