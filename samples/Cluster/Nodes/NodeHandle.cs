using NodeGroups;

namespace Cluster.Nodes;

/// <summary>
/// Controls one node, in this process or in a child process. Timestamps come from the monotonic clock.
/// </summary>
internal abstract class NodeHandle(int index) : IAsyncDisposable
{
    public int Index { get; } = index;

    public string Name => $"n{Index}";

    public abstract NodeId Id { get; }

    /// <summary>Gets the child's process; null for a node in this process.</summary>
    public virtual int? ProcessId => null;

    /// <summary>Gets the exit code of the child's process, when it has ended.</summary>
    public virtual Task<int>? Exited => null;

    /// <summary>Completes when the node sees exactly the given number of members in its initial groups.</summary>
    public abstract Task WaitForMembersAsync(int count, CancellationToken cancellationToken);

    /// <summary>Joins the tree group, and completes when the node sees the given number of members in it.</summary>
    public abstract Task JoinTreeAsync(int count, CancellationToken cancellationToken);

    /// <inheritdoc cref="ClusterNode.PlanRoute"/>
    public abstract Task<PlannedStrategy> PlanRouteAsync(int payload, CancellationToken cancellationToken);

    /// <summary>Publishes consecutive rumors, and returns the timestamp taken just before the first.</summary>
    public abstract Task<long> PublishAsync(
        SpreadGroup group, int rumor, int count, int payload, CancellationToken cancellationToken);

    /// <summary>Waits until the node has received the rumor, and returns the timestamp of the delivery.</summary>
    public abstract Task<long> WaitForRumorAsync(SpreadGroup group, int rumor, CancellationToken cancellationToken);

    /// <summary>Calls every node and waits for all outcomes.</summary>
    public abstract Task<CallOutcome> CallAllAsync(CancellationToken cancellationToken);

    public abstract Task<NodeCounts> GetCountsAsync(CancellationToken cancellationToken);

    /// <summary>Waits until none of the given nodes is in this node's view, and returns the timestamp.</summary>
    public abstract Task<long> WaitUntilGoneAsync(IReadOnlyList<NodeId> ids, CancellationToken cancellationToken);

    /// <summary>Stops the node without leaving the cluster, as a crash does.</summary>
    public abstract void Kill();

    /// <summary>Shuts the node down gracefully, or by force once the grace period has passed.</summary>
    public abstract Task<NodeStopResult> StopAsync(TimeSpan grace);

    public abstract ValueTask DisposeAsync();

    public override string ToString() => ProcessId is { } pid ? $"{Name} (process {pid})" : Name;
}
