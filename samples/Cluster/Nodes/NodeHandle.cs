using NodeGroups;

namespace Cluster.Nodes;

/// <summary>A node as the run uses it, in this process or in a child. Stamps are of the monotonic clock.</summary>
internal abstract class NodeHandle(int index) : IAsyncDisposable
{
    public int Index { get; } = index;

    public string Name => $"n{Index}";

    public abstract NodeId Id { get; }

    /// <summary>Gets the child's process; null for a node in this process.</summary>
    public virtual int? ProcessId => null;

    /// <summary>Gets the exit code of the child's process, when it has ended.</summary>
    public virtual Task<int>? Exited => null;

    /// <summary>Completes when the node sees exactly so many members in the groups that it joins at its start.</summary>
    public abstract Task WaitForMembersAsync(int count, CancellationToken cancellationToken);

    /// <summary>Joins the group of the tree, and completes when the node sees so many members in it.</summary>
    public abstract Task JoinTreeAsync(int count, CancellationToken cancellationToken);

    /// <inheritdoc cref="ClusterNode.PlanRoute"/>
    public abstract Task<PlannedStrategy> PlanRouteAsync(int payload, CancellationToken cancellationToken);

    /// <summary>Publishes consecutive rumors in a row and gets the stamp taken just before.</summary>
    public abstract Task<long> PublishAsync(
        SpreadGroup group, int rumor, int count, int payload, CancellationToken cancellationToken);

    /// <summary>Completes when the node's handler has seen the rumor, with the stamp of that moment.</summary>
    public abstract Task<long> WaitForRumorAsync(SpreadGroup group, int rumor, CancellationToken cancellationToken);

    /// <summary>Calls every node and waits for all outcomes.</summary>
    public abstract Task<CallOutcome> CallAllAsync(CancellationToken cancellationToken);

    public abstract Task<NodeCounts> GetCountsAsync(CancellationToken cancellationToken);

    /// <summary>Completes when the node's view lacks all of them, with the stamp of that moment.</summary>
    public abstract Task<long> WaitUntilGoneAsync(IReadOnlyList<NodeId> ids, CancellationToken cancellationToken);

    /// <summary>Stops the node without leaving the cluster, as a crash does.</summary>
    public abstract void Kill();

    /// <summary>Stops the node in order, and by force when the grace has passed.</summary>
    public abstract Task<NodeStopResult> StopAsync(TimeSpan grace);

    public abstract ValueTask DisposeAsync();

    public override string ToString() => ProcessId is { } pid ? $"{Name} (process {pid})" : Name;
}
