using NodeGroups;

namespace Cluster.Nodes;

/// <summary>A node in a child process, driven by calls from the parent's own node.</summary>
internal sealed class ProcessNode(int index, INode parent, NodeProcess process) : NodeHandle(index)
{
    /// <summary>A long call timeout, so that the phase's own timeout normally cancels a call first.</summary>
    private static readonly CallOptions Patient = CallOptions.Default with { Timeout = TimeSpan.FromMinutes(10) };

    public override NodeId Id => process.Id;

    public override int? ProcessId => process.ProcessId;

    public override Task<int> Exited => process.Exited;

    public override Task WaitForMembersAsync(int count, CancellationToken cancellationToken) =>
        CallAsync(NodeCommands.WaitForMembers, count, cancellationToken);

    public override Task JoinTreeAsync(int count, CancellationToken cancellationToken) =>
        CallAsync(NodeCommands.JoinTree, count, cancellationToken);

    public override Task<PlannedStrategy> PlanRouteAsync(int payload, CancellationToken cancellationToken) =>
        CallAsync(NodeCommands.PlanRoute, payload, cancellationToken);

    public override Task<long> PublishAsync(
        SpreadGroup group, int rumor, int count, int payload, CancellationToken cancellationToken) =>
        CallAsync(NodeCommands.Publish, new RumorCommand(group, rumor, count, payload), cancellationToken);

    public override Task<long> WaitForRumorAsync(SpreadGroup group, int rumor, CancellationToken cancellationToken) =>
        CallAsync(NodeCommands.WaitForRumor, new RumorCommand(group, rumor, 1, 0), cancellationToken);

    public override Task<CallOutcome> CallAllAsync(CancellationToken cancellationToken) =>
        CallAsync(NodeCommands.CallAll, true, cancellationToken);

    public override Task<NodeCounts> GetCountsAsync(CancellationToken cancellationToken) =>
        CallAsync(NodeCommands.Counts, true, cancellationToken);

    public override Task<long> WaitUntilGoneAsync(IReadOnlyList<NodeId> ids, CancellationToken cancellationToken) =>
        CallAsync(NodeCommands.WaitUntilGone, [.. ids.Select(id => id.ToString())], cancellationToken);

    public override void Kill() => process.Kill();

    public override Task<NodeStopResult> StopAsync(TimeSpan grace) => process.StopAsync(grace).AsTask();

    public override ValueTask DisposeAsync() => process.DisposeAsync();

    private Task<TReply> CallAsync<TRequest, TReply>(
        RpcMethod<TRequest, TReply> method, TRequest request, CancellationToken cancellationToken) =>
        parent.CallAsync(process.Member, method, request, Patient, cancellationToken).AsTask();
}
