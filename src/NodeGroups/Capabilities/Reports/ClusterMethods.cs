namespace NodeGroups.Runtime;

/// <summary>The methods by which nodes and tools get a report of the cluster and test its gossip.</summary>
internal static class ClusterMethods
{
    public static RpcMethod<Nothing, ClusterStatus> Report { get; } = RpcMethod.Create(
        "nodegroups.cluster", static () => NothingJson.Default.Nothing, static () => ReportsJson.Default.ClusterStatus);

    public static RpcMethod<Nothing, TestMessageResult> Test { get; } = RpcMethod.Create(
        "nodegroups.test",
        static () => NothingJson.Default.Nothing,
        static () => ReportsJson.Default.TestMessageResult);

    public static RpcMethod<TestMessage, bool> Arrived { get; } = RpcMethod.Create(
        "nodegroups.test.arrived",
        static () => ReportsJson.Default.TestMessage,
        static () => ReportsJson.Default.Boolean);

    public static RpcMethod<TestAck, bool> Acknowledged { get; } = RpcMethod.Create(
        "nodegroups.test.confirmed",
        static () => ReportsJson.Default.TestAck,
        static () => ReportsJson.Default.Boolean);

    public static void Register(NodeContext context, ClusterReporter reporter)
    {
        HandlerTable handlers = context.Dispatcher.Handlers;
        TestMessages messages = new(context);
        LibraryHandlers.Add(handlers, Report, (_, _, cancellationToken) => reporter.ReadAsync(cancellationToken));
        LibraryHandlers.Add(handlers, Test, (_, _, cancellationToken) => messages.SendAsync(cancellationToken));
        LibraryHandlers.Add(handlers, Arrived, messages.AcknowledgeAsync, isGossiped: true);
        LibraryHandlers.Add(
            handlers, Acknowledged, (ack, call, _) => ValueTask.FromResult(messages.RecordAck(ack, call)));
    }
}
