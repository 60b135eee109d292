namespace NodeGroups.Runtime;

/// <summary>Gives extension methods access to the internals of a real node or group, such as its clock and logger. A
/// fake <see cref="INode"/> or <see cref="IGroup"/> does not implement it.</summary>
internal interface INodeInternals
{
    /// <exception cref="InvalidOperationException">The node has not started.</exception>
    NodeContext Context { get; }

    /// <summary>Waits until the node has started. Only a node from dependency injection exists before
    /// startup.</summary>
    Task WhenStartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Starts the node if necessary, and waits until it has started.</summary>
    Task EnsureStartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Registers a callback for the shutdown of a node from dependency injection.</summary>
    void HandOverAtStop(Func<INode?, CancellationToken, Task> handOver)
    {
    }
}
