namespace NodeGroups;

/// <summary>The names of metrics, activities and their tags.</summary>
/// <remarks>For OpenTelemetry, call <c>AddMeter(NodeGroupsTelemetry.SourceName)</c> and
/// <c>AddSource(NodeGroupsTelemetry.SourceName)</c>.</remarks>
public static class NodeGroupsTelemetry
{
    /// <summary>The name of the meter and of the activity source.</summary>
    public const string SourceName = "NodeGroups";

    /// <summary>Gauge: members by <see cref="StatusTag"/>: <c>alive</c>, <c>suspect</c> or <c>failed</c>.</summary>
    public const string Members = "nodegroups.members";

    /// <summary>Gauge: other members by the cluster key they used last, <see cref="KeyTag"/>.</summary>
    public const string MembersKeys = "nodegroups.members.keys";

    /// <summary>Gauge: 1 for each member that answers the node late, by <see cref="MemberTag"/>.</summary>
    public const string MembersSlow = "nodegroups.members.slow";

    /// <summary>Gauge: keys whose work runs on the node.</summary>
    public const string OwnersKeys = "nodegroups.owners.keys";

    /// <summary>Counter: rumors delivered.</summary>
    public const string RumorsDelivered = "nodegroups.rumors.delivered";

    /// <summary>Counter: further copies received of rumors already known.</summary>
    public const string RumorsRedundant = "nodegroups.rumors.redundant";

    /// <summary>Counter: copies received of a retained rumor whose payload differs.</summary>
    public const string RumorsContradicted = "nodegroups.rumors.contradicted";

    /// <summary>Counter: rumors fetched by repair.</summary>
    public const string RumorsRepaired = "nodegroups.rumors.repaired";

    /// <summary>Counter: rumors that are lost here, because they left the window or the retention before they could be
    /// fetched.</summary>
    public const string RumorsLost = "nodegroups.rumors.lost";

    /// <summary>Counter: rumors refused because too many origins are not members.</summary>
    public const string RumorsRefused = "nodegroups.rumors.refused";

    /// <summary>Counter: rumors dropped because the buffer of a subscription was full.</summary>
    public const string RumorsDropped = "nodegroups.rumors.dropped";

    /// <summary>Counter: rumors that waited before they were published, because a receiver was slow or repair could not
    /// keep up.</summary>
    public const string RumorsHeld = "nodegroups.rumors.held";

    /// <summary>Counter: rumors published here by the route that <c>auto</c> chose, see <see cref="StrategyTag"/>, and
    /// striped rumors of all strategies.</summary>
    public const string RumorsPlanned = "nodegroups.rumors.planned";

    /// <summary>Gauge: the predicted probability that the latest rumor planned here reaches all members without
    /// repair.</summary>
    public const string PlanReliability = "nodegroups.plan.reliability";

    /// <summary>Gauge: the predicted number of hops of the latest rumor planned here.</summary>
    public const string PlanRounds = "nodegroups.plan.rounds";

    /// <summary>Gauge: the predicted number of bytes that each member sends for the latest rumor planned
    /// here.</summary>
    public const string PlanBytes = "nodegroups.plan.bytes";

    /// <summary>Gauge: the share of messages lost, estimated from the probes of this node.</summary>
    public const string MessageLoss = "nodegroups.messages.loss";

    /// <summary>Counter: large payloads of others received.</summary>
    public const string TransfersCompleted = "nodegroups.transfers.completed";

    /// <summary>Counter: large payloads abandoned.</summary>
    public const string TransfersDropped = "nodegroups.transfers.dropped";

    /// <summary>Gauge, in bytes: memory held for large payloads.</summary>
    public const string TransfersHeld = "nodegroups.transfers.held";

    /// <summary>Counter: frames dropped, by <see cref="ReasonTag"/>.</summary>
    public const string FramesDropped = "nodegroups.frames.dropped";

    /// <summary>Counter: connections refused or closed, by <see cref="ReasonTag"/>.</summary>
    public const string ConnectionsFailed = "nodegroups.connections.failed";

    /// <summary>Counter: failed attempts to connect.</summary>
    public const string DialsFailed = "nodegroups.dials.failed";

    /// <summary>Gauge: open connections to other nodes.</summary>
    public const string Connections = "nodegroups.connections";

    /// <summary>Counter, in bytes: frames sent and received, by <see cref="DirectionTag"/>.</summary>
    public const string NetworkIO = "nodegroups.network.io";

    /// <summary>Gauge: what waits in this node, by <see cref="QueueTag"/>.</summary>
    public const string QueueLength = "nodegroups.queue.length";

    /// <summary>Histogram, in seconds: calls to other nodes, by <see cref="MethodTag"/> and outcome.</summary>
    public const string ClientCallDuration = "rpc.client.call.duration";

    /// <summary>Histogram, in seconds: runs of handlers and refused calls, by <see cref="MethodTag"/> and
    /// outcome.</summary>
    public const string ServerCallDuration = "rpc.server.call.duration";

    /// <summary>Histogram, in seconds: duration of calls, by <see cref="StatusTag"/>. See also
    /// <see cref="ClientCallDuration"/>.</summary>
    public const string CallDuration = "nodegroups.call.duration";

    /// <summary>Counter: probes started.</summary>
    public const string ProbesSent = "nodegroups.probe.sent";

    /// <summary>Counter: probes without an answer.</summary>
    public const string ProbesFailed = "nodegroups.probe.failed";

    /// <summary>Histogram, in seconds: round trip of probes that the member answered itself.</summary>
    public const string ProbeDuration = "nodegroups.probe.duration";

    /// <summary>Counter: handlers that threw, by <see cref="MethodTag"/>.</summary>
    public const string HandlersFailed = "nodegroups.handlers.failed";

    /// <summary>Counter: runs of subscribers that threw, by <see cref="TopicTag"/>.</summary>
    public const string SubscribersFailed = "nodegroups.subscribers.failed";

    /// <summary>Histogram, in seconds: starts of child nodes, by <see cref="StatusTag"/>.</summary>
    public const string SpawnDuration = "nodegroups.spawn.duration";

    /// <summary>Gauge: the shared values that this node has, by <see cref="GroupTag"/>.</summary>
    public const string ValuesEntries = "nodegroups.values.entries";

    /// <summary>Gauge, in bytes: the size of the shared values with their keys, by <see cref="GroupTag"/>.</summary>
    public const string ValuesBytes = "nodegroups.values.bytes";

    /// <summary>Gauge: changes of shared values that are not in this node's data folder yet.</summary>
    public const string ValuesUnstored = "nodegroups.values.unstored";

    /// <summary>Counter: this node's writes of shared values, by <see cref="StatusTag"/>: <c>unconfirmed</c>,
    /// <c>copied</c>, <c>stored</c> or <c>copied-and-stored</c>.</summary>
    public const string ValuesWrites = "nodegroups.values.writes";

    /// <summary>Counter: shared values that this node did not use, by <see cref="ReasonTag"/>.</summary>
    public const string ValuesRefused = "nodegroups.values.refused";

    /// <summary>Counter: messages that channels have dropped, by <see cref="ReasonTag"/>: <c>unconfirmed</c> or
    /// <c>closed</c>.</summary>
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
