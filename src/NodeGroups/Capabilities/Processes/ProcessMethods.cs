using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>The built-in RPC methods that spawn and stop nodes remotely, verify a new child, and wait until it is in
/// view.</summary>
internal static class ProcessMethods
{
    public static RpcMethod<string, string> Prove { get; } =
        new("nodegroups.child.prove", TextFormat.Instance, TextFormat.Instance);

    public static RpcMethod<ViewRequest, bool> AwaitView { get; } =
        new("nodegroups.view.await", ViewRequestFormat.Instance, FlagFormat.Instance);

    public static void Register(NodeContext context, ILogger logger)
    {
        HandlerTable handlers = context.Dispatcher.Handlers;
        ProcessSettings settings = context.Options.Processes;
        Permission permission = new(default, settings.Authorize, "NodeOptions.Processes.Authorize");
        LibraryHandlers.Add(handlers, AwaitView, (request, _, token) => AwaitViewAsync(context.Node, request, token));
        LibraryHandlers.Add(handlers, RemoteControl.Stop, (_, call, _) =>
        {
            Demand(settings.AllowRemoteStop, nameof(ProcessSettings.AllowRemoteStop));
            permission.Demand(call);
            ProcessLog.RemoteStop(logger, call.Caller);

            // Not awaited, because the shutdown waits for this handler.
            _ = context.Node.DisposeAsync().AsTask();
            return ValueTask.FromResult(true);
        }, context.Permission);
        LibraryHandlers.Add(handlers, RemoteControl.Spawn, (request, call, token) =>
        {
            Demand(settings.AllowRemoteSpawn, nameof(ProcessSettings.AllowRemoteSpawn));
            permission.Demand(call);
            if (!settings.LaunchProfiles.TryGetValue(request.Profile ?? string.Empty, out NodeProcessOptions? profile))
            {
                throw new CallRefusedException(
                    CallResult.Refused,
                    "The called node has no launch profile with the requested name. Add the profile to "
                    + "NodeOptions.Processes.LaunchProfiles on that node.");
            }

            ProcessLog.RemoteSpawn(logger, request.Profile!, call.Caller);
            return SpawnAsync(context.Node, profile, request, token);
        }, context.Permission);
    }

    /// <summary>Registers the method by which a child proves its identity to its parent. The parent may repeat the
    /// call.</summary>
    public static void RegisterProof(NodeContext context, ChildStart start) =>
        LibraryHandlers.Add(context.Dispatcher.Handlers, Prove, (challenge, call, _) =>
            call.Caller == start.Parent && start.Proof.IsChallenge(challenge)
                ? ValueTask.FromResult(start.Proof.Response)
                : throw new CallRefusedException(
                    CallResult.Refused,
                        "Only the parent of the called node may use this internal method, which verifies a new "
                        + "child."));

    private static async ValueTask<bool> AwaitViewAsync(
        INode node, ViewRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request.Nodes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(
            request.Nodes.Count, ProcessSettings.ChildLimitMaximum, nameof(request));
        IGroup group = node.Groups.Find(request.Group) ?? throw new UnknownGroupException(request.Group);
        await group.WaitForViewAsync(view => request.Nodes.All(view.Contains), cancellationToken).ConfigureAwait(false);
        return true;
    }

    private static async ValueTask<RemoteNode> SpawnAsync(
        INode node, NodeProcessOptions profile, SpawnRequest request, CancellationToken cancellationToken)
    {
        NodeProcessOptions options = profile with
        {
            Name = request.Name ?? profile.Name,
            StartArgument = request.StartArgument ?? profile.StartArgument,
        };
        NodeProcess child = await node.SpawnAsync(options, cancellationToken).ConfigureAwait(false);
        return new RemoteNode(child.Id, child.Name, child.Address, child.ProcessId);
    }

    private static void Demand(bool allowed, string option)
    {
        if (!allowed)
        {
            throw new CallRefusedException(
                CallResult.Refused,
                $"The called node does not allow the request, because its option NodeOptions.Processes.{option} is not "
                + "enabled.");
        }
    }
}
