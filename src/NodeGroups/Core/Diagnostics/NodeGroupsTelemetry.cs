namespace NodeGroups;

/// <summary>The names of metrics, activities and their tags.</summary>
/// <remarks>For OpenTelemetry, call <c>AddMeter(NodeGroupsTelemetry.SourceName)</c> and
/// <c>AddSource(NodeGroupsTelemetry.SourceName)</c>.</remarks>
public static class NodeGroupsTelemetry
{
    /// <summary>The name of the meter and of the activity source.</summary>
    public const string SourceName = "NodeGroups";

    /// <summary>The members that are <c>alive</c>, <c>suspect</c> or <c>failed</c>. Alert on <c>failed</c>: it is the number
    /// that the CLI and the live page show, and a member that shut down gracefully does not count.</summary>
    /// <remarks>A gauge, by <see cref="StatusTag"/>.</remarks>
    public const string Members = "nodegroups.members";

    /// <summary>The other members, by the id of the <see href="../docs/security.md#replace-a-key">cluster key</see> that they
    /// used last. The tag is <c>plain</c> without encryption, and <c>unmet</c> before the first connection.</summary>
    /// <remarks>A gauge, by <see cref="KeyTag"/>.</remarks>
    public const string MembersKeys = "nodegroups.members.keys";

    /// <summary>The members that this node finds <see href="../docs/reference/membership.md#slow-members">slow</see>, by their names. While
    /// none is slow, it is 0 with an empty tag.</summary>
    /// <remarks>A gauge, by <see cref="MemberTag"/>.</remarks>
    public const string MembersSlow = "nodegroups.members.slow";

    /// <summary>The keys whose <see href="../docs/owners.md">work</see> runs on this node, in all groups. Work that waits for
    /// its start, pauses after an exception or has returned does not count.</summary>
    /// <remarks>A gauge.</remarks>
    public const string OwnersKeys = "nodegroups.owners.keys";

    /// <summary>The messages that were delivered to this node, its own included.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsDelivered = "nodegroups.rumors.delivered";

    /// <summary>Extra copies of messages that the node had already. Most strategies send some on purpose.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsRedundant = "nodegroups.rumors.redundant";

    /// <summary>Copies that had the id of a known message but another content. Some node is broken or lies.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsContradicted = "nodegroups.rumors.contradicted";

    /// <summary>The messages that did not arrive by themselves, and that the node had to fetch.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsRepaired = "nodegroups.rumors.repaired";

    /// <summary>The messages that the node has missed and <see href="../docs/reference/delivery.md#lost-messages">can no longer
    /// fetch</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsLost = "nodegroups.rumors.lost";

    /// <summary>The messages that were refused because too many unknown nodes published at once; see
    /// <c>Gossip:StrangersLimit</c> in the
    /// <see href="../docs/reference/options.md#recognizing-duplicates">options</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsRefused = "nodegroups.rumors.refused";

    /// <summary>The messages that a subscription dropped because its <see href="../docs/gossip.md#slow-subscribers">reader was too
    /// slow</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsDropped = "nodegroups.rumors.dropped";

    /// <summary>The publications of this node that <see href="../docs/reference/delivery.md#back-pressure">had to
    /// wait</see>.</summary>
    /// <remarks>A counter.</remarks>
    public const string RumorsHeld = "nodegroups.rumors.held";

    /// <summary>The publications by route: <c>broadcast</c>, <c>ring</c> or <c>tree</c>. The route through zones counts as
    /// <c>broadcast</c>, and twin trees as <c>tree</c>. Large messages count as <c>striped</c>, under every strategy.</summary>
    /// <remarks>A counter, by <see cref="StrategyTag"/>.</remarks>
    public const string RumorsPlanned = "nodegroups.rumors.planned";

    /// <summary>The probability that the latest message planned here reaches all members without any of them having to fetch
    /// it.</summary>
    /// <remarks>A gauge.</remarks>
    public const string PlanReliability = "nodegroups.plan.reliability";

    /// <summary>The number of hops from node to node that the latest message planned here takes.</summary>
    /// <remarks>A gauge.</remarks>
    public const string PlanRounds = "nodegroups.plan.rounds";

    /// <summary>The bytes that each member sends for the latest message planned here.</summary>
    /// <remarks>A gauge, in bytes.</remarks>
    public const string PlanBytes = "nodegroups.plan.bytes";

    /// <summary>The share of messages that the network loses, estimated from this node's probes.</summary>
    /// <remarks>A gauge.</remarks>
    public const string MessageLoss = "nodegroups.messages.loss";

    /// <summary>The <see href="../docs/gossip.md#large-messages">large messages</see> of other nodes that arrived
    /// completely.</summary>
    /// <remarks>A counter.</remarks>
    public const string TransfersCompleted = "nodegroups.transfers.completed";

    /// <summary>The large messages that the node abandoned. They also count as lost.</summary>
    /// <remarks>A counter.</remarks>
    public const string TransfersDropped = "nodegroups.transfers.dropped";

    /// <summary>The memory that large messages take on this node.</summary>
    /// <remarks>A gauge, in bytes.</remarks>
    public const string TransfersHeld = "nodegroups.transfers.held";

    /// <summary>The frames that the node has dropped, by
    /// <see href="../docs/reference/metrics.md#why-a-frame-was-dropped">reason</see>.</summary>
    /// <remarks>A counter, by <see cref="ReasonTag"/>.</remarks>
    public const string FramesDropped = "nodegroups.frames.dropped";

    /// <summary>The connections that were refused, or closed for a fault, by
    /// <see href="../docs/reference/metrics.md#why-a-connection-failed">reason</see>.</summary>
    /// <remarks>A counter, by <see cref="ReasonTag"/>.</remarks>
    public const string ConnectionsFailed = "nodegroups.connections.failed";

    /// <summary>This node's failed attempts to connect.</summary>
    /// <remarks>A counter.</remarks>
    public const string DialsFailed = "nodegroups.dials.failed";

    /// <summary>The open connections to other nodes.</summary>
    /// <remarks>A gauge.</remarks>
    public const string Connections = "nodegroups.connections";

    /// <summary>The bytes of the frames that the node has sent (<c>transmit</c>) and received (<c>receive</c>).</summary>
    /// <remarks>A counter, in bytes, by <see cref="DirectionTag"/>.</remarks>
    public const string NetworkIO = "nodegroups.network.io";

    /// <summary>What waits in the node: messages and commands that it has yet to process (<c>inputs</c>), calls that wait for
    /// their turn (<c>handlers</c>), frames for slow peers (<c>frames</c>), unread messages (<c>subscriptions</c>), and
    /// messages that members have not confirmed (<c>channels</c>).</summary>
    /// <remarks>A gauge, by <see cref="QueueTag"/>.</remarks>
    public const string QueueLength = "nodegroups.queue.length";

    /// <summary>How long this node's calls took.</summary>
    /// <remarks>A histogram, in seconds, by <see cref="MethodTag"/>.</remarks>
    public const string ClientCallDuration = "rpc.client.call.duration";

    /// <summary>How long this node's handlers ran. A call that was refused before its handler ran counts with zero, and a
    /// method that the node does not have appears as <c>_OTHER</c>.</summary>
    /// <remarks>A histogram, in seconds, by <see cref="MethodTag"/>.</remarks>
    public const string ServerCallDuration = "rpc.server.call.duration";

    /// <summary>How long this node's calls took, by outcome only. Its buckets start at 0.1 ms, while those of the two
    /// <c>rpc.</c> metrics start at 5 ms.</summary>
    /// <remarks>A histogram, in seconds, by <see cref="StatusTag"/>.</remarks>
    public const string CallDuration = "nodegroups.call.duration";

    /// <summary>The probes that this node has started.</summary>
    /// <remarks>A counter.</remarks>
    public const string ProbesSent = "nodegroups.probe.sent";

    /// <summary>The probes that got no answer.</summary>
    /// <remarks>A counter.</remarks>
    public const string ProbesFailed = "nodegroups.probe.failed";

    /// <summary>The round trip of each probe that the member answered directly.</summary>
    /// <remarks>A histogram, in seconds.</remarks>
    public const string ProbeDuration = "nodegroups.probe.duration";

    /// <summary>How often a handler threw.</summary>
    /// <remarks>A counter, by <see cref="MethodTag"/>.</remarks>
    public const string HandlersFailed = "nodegroups.handlers.failed";

    /// <summary>How often a <see href="../docs/gossip.md#publish-and-subscribe">subscriber</see> or its <c>OnLoss</c>
    /// threw.</summary>
    /// <remarks>A counter, by <see cref="TopicTag"/>.</remarks>
    public const string SubscribersFailed = "nodegroups.subscribers.failed";

    /// <summary>How long each start of a child process took. The tag is <c>Up</c>, or
    /// <see href="../docs/reference/programs.md#why-a-child-failed-to-start">why the start failed</see>.</summary>
    /// <remarks>A histogram, in seconds, by <see cref="StatusTag"/>.</remarks>
    public const string SpawnDuration = "nodegroups.spawn.duration";

    /// <summary>The values in all maps of a group. Removed values and tags do not count. The
    /// <see href="../docs/values.md#limits">limit</see> is 16,384.</summary>
    /// <remarks>A gauge, by <see cref="GroupTag"/>.</remarks>
    public const string ValuesEntries = "nodegroups.values.entries";

    /// <summary>The size of the shared values with their keys. The limit is 16 MiB.</summary>
    /// <remarks>A gauge, in bytes, by <see cref="GroupTag"/>.</remarks>
    public const string ValuesBytes = "nodegroups.values.bytes";

    /// <summary>The changes that are not in this node's data folder yet. It is 0 without a folder.</summary>
    /// <remarks>A gauge.</remarks>
    public const string ValuesUnstored = "nodegroups.values.unstored";

    /// <summary>This node's writes and removals, by <see href="../docs/values.md#guarantees">what was confirmed</see>:
    /// <c>copied</c>, <c>stored</c>, <c>copied-and-stored</c> or <c>unconfirmed</c>.</summary>
    /// <remarks>A counter, by <see cref="StatusTag"/>.</remarks>
    public const string ValuesWrites = "nodegroups.values.writes";

    /// <summary>The values that this node did not use, by reason.</summary>
    /// <remarks>A counter, by <see cref="ReasonTag"/>.</remarks>
    public const string ValuesRefused = "nodegroups.values.refused";

    /// <summary>The messages that <see href="../docs/channels.md#when-something-fails">channels</see> have dropped, because
    /// their member did not confirm them in time (<c>unconfirmed</c>), or had closed the channel (<c>closed</c>).</summary>
    /// <remarks>A counter, by <see cref="ReasonTag"/>.</remarks>
    public const string ChannelsDropped = "nodegroups.channels.dropped";

    /// <summary>Tag of all metrics: the node's name. If several nodes of a process have one name, the second is
    /// <c>name#2</c>.</summary>
    public const string NodeTag = "nodegroups.node";

    /// <summary>Tag: the id of a cluster key, <c>plain</c> without encryption, or <c>unmet</c> if there was no
    /// connection so far.</summary>
    public const string KeyTag = "nodegroups.key";

    /// <summary>Tag: the name of another member.</summary>
    public const string MemberTag = "nodegroups.member";

    /// <summary>Tag: the status of a member, or the outcome of a call, a start or a write.</summary>
    public const string StatusTag = "nodegroups.status";

    /// <summary>Tag: the route of a rumor: <c>broadcast</c>, <c>ring</c>, <c>tree</c> or <c>striped</c>.</summary>
    public const string StrategyTag = "nodegroups.strategy";

    /// <summary>Tag: why a frame or message was dropped, or a connection or a shared value refused.</summary>
    public const string ReasonTag = "nodegroups.reason";

    /// <summary>Tag: <c>transmit</c> or <c>receive</c>.</summary>
    public const string DirectionTag = "network.io.direction";

    /// <summary>Tag: <c>inputs</c> of the node's loop, calls without a free handler (<c>handlers</c>), <c>frames</c>
    /// for slow peers, unread messages of <c>subscriptions</c>, or unconfirmed ones of <c>channels</c>.</summary>
    public const string QueueTag = "nodegroups.queue";

    /// <summary>Tag: the method of a call or handler. <c>_OTHER</c> for calls of methods that the node does not
    /// have.</summary>
    public const string MethodTag = "rpc.method";

    /// <summary>Tag: the topic of a gossiped message.</summary>
    public const string TopicTag = "nodegroups.topic";

    /// <summary>Tag: the group of a call or of shared values.</summary>
    public const string GroupTag = "nodegroups.group";
}
