using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The RPC methods by which a node forwards calls and messages for a tool, such as the CLI. A tool is not a
/// member, and connects only to the forwarding node.</summary>
internal static class ForwardMethods
{
    public static RpcMethod<ForwardedCall, ForwardedReply> Call { get; } = RpcMethod.Create(
        "nodegroups.forward.call",
        static () => ForwardJson.Default.ForwardedCall,
        static () => ForwardJson.Default.ForwardedReply);

    public static RpcMethod<ForwardedMessage, RumorId> Send { get; } = RpcMethod.Create(
        "nodegroups.forward.send",
        static () => ForwardJson.Default.ForwardedMessage,
        static () => ForwardJson.Default.RumorId);

    public static void Register(NodeContext context)
    {
        NodeOptions options = context.Options;
        Permission stops = new(context.Id, options.Processes.Authorize, "NodeOptions.Processes.Authorize");
        HandlerTable handlers = context.Dispatcher.Handlers;
        LibraryHandlers.Add(handlers, Call, (request, call, cancellationToken) =>
        {
            if (request.Method == RemoteControl.Stop.Name)
            {
                stops.Demand(call);
            }
            else if (ReservedNames.Contains(request.Method)
                && request.Method != BuiltInMethods.Ping.Name && request.Method != BuiltInMethods.Status.Name)
            {
                throw new CallRefusedException(
                    CallResult.Refused, "The only built-in methods that can be forwarded are ping, status and stop.");
            }

            return CallAsync(context, request, cancellationToken);
        }, new Permission(context.Id, context.AuthorizeTools));
        LibraryHandlers.Add(
            handlers,
            Send,
            (request, call, cancellationToken) =>
                SendAsync(context, request, mayForward: !IsMember(call.Caller), cancellationToken),
            context.MembersAndTools);

        bool IsMember(NodeId caller) => context.Node.All.View.Contains(caller);
    }

    /// <summary>Publishes a message, or forwards it to a member of the group, because only members can publish in a
    /// live group.</summary>
    private static ValueTask<RumorId> SendAsync(
        NodeContext context, ForwardedMessage request, bool mayForward, CancellationToken cancellationToken)
    {
        GroupState? group = context.Groups.Find(request.Group);
        return mayForward && group is { IsHeld: false, View.Members: [Member member, ..] }
            ? context.Node.CallAsync(member, Send, request, null, cancellationToken)
            : Find(context, request.Group)
                .GossipAsync(Topic.CreateBytes(request.Topic), request.Message, cancellationToken);
    }

    private static async ValueTask<ForwardedReply> CallAsync(
        NodeContext context, ForwardedCall request, CancellationToken cancellationToken)
    {
        IGroup? group = request.Group is { } name ? Find(context, name) : null;
        Member member = (group ?? context.Node.All).View.Find(request.Target)
            ?? throw new CallRefusedException(
                CallResult.BadArgument,
                "The called node cannot forward the call, because the target member is not in its view.");
        RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> method =
            new(request.Method, BytesFormat.Instance, BytesFormat.Instance);
        CallOptions options = new() { Timeout = request.Timeout };
        TimeProvider time = context.Options.TimeProvider;
        long start = time.GetTimestamp();
        try
        {
            ReadOnlyMemory<byte> value = group is null
                ? await context.Node.CallAsync(member, method, request.Argument, options, cancellationToken)
                    .ConfigureAwait(false)
                : await group.CallAsync(member, method, request.Argument, options, cancellationToken)
                    .ConfigureAwait(false);
            return new ForwardedReply(CallResult.Replied, string.Empty, value.ToArray(), time.GetElapsedTime(start));
        }
        catch (CallFailedException exception)
        {
            CallError error = exception.Error;
            return new ForwardedReply(error.Reason, error.Message, [], time.GetElapsedTime(start));
        }
    }

    private static IGroup Find(NodeContext context, GroupName group) =>
        context.Node.Groups.Find(group) ?? throw new UnknownGroupException(group);
}

/// <summary>A tool's call that the receiving node forwards to another member.</summary>
/// <param name="Target">The member's id.</param>
/// <param name="Group">The group through which it is called; null for none.</param>
/// <param name="Method">The method's name.</param>
/// <param name="Argument">The serialized argument.</param>
/// <param name="Timeout">How long to wait for the reply.</param>
internal sealed record ForwardedCall(
    NodeId Target, GroupName? Group, string Method, byte[] Argument, TimeSpan Timeout);

/// <summary>The outcome of a call that a node forwarded for a tool.</summary>
/// <param name="Result">How the call ended.</param>
/// <param name="Error">Why it failed; empty if it did not.</param>
/// <param name="Value">The serialized result; empty if the call failed.</param>
/// <param name="RoundTrip">The duration of the call, measured by the forwarding node.</param>
internal sealed record ForwardedReply(CallResult Result, string Error, byte[] Value, TimeSpan RoundTrip);

/// <summary>A serialized message that a tool asks a node to publish.</summary>
internal sealed record ForwardedMessage(GroupName Group, string Topic, byte[] Message);
