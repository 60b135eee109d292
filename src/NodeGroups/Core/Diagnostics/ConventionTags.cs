namespace NodeGroups.Runtime;

/// <summary>Tags and values of OpenTelemetry's semantic conventions for calls, networks and messages.</summary>
internal static class ConventionTags
{
    /// <summary>The name of this system among those that call methods or send messages.</summary>
    public const string System = "nodegroups";

    /// <summary>
    /// The method tag of calls without a handler. Other nodes choose the names, and each name would create a time
    /// series.
    /// </summary>
    public const string OtherMethod = "_OTHER";

    public const string CallSystem = "rpc.system.name";

    /// <summary>The outcome of a call.</summary>
    public const string CallStatus = "rpc.status_code";

    public const string ErrorType = "error.type";

    public const string ServerAddress = "server.address";

    public const string ServerPort = "server.port";

    public const string PeerAddress = "network.peer.address";

    public const string MessagingSystem = "messaging.system";

    public const string OperationName = "messaging.operation.name";

    public const string OperationType = "messaging.operation.type";

    public const string Destination = "messaging.destination.name";

    public const string MessageId = "messaging.message.id";
}
