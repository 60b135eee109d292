namespace NodeGroups.Runtime;

/// <summary>A node or group of the library, as opposed to a fake of <see cref="INode"/> or <see cref="IGroup"/>.
/// Extension methods find the node's clock and log here.</summary>
internal interface INodeParts
{
    /// <exception cref="InvalidOperationException">The node has not started.</exception>
    NodeContext Context { get; }

    /// <summary>Waits for the start. Only a container's node exists before that.</summary>
    Task WhenStartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Starts the node unless it has started, and waits for that.</summary>
    Task EnsureStartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Adds work for the end of the node's container.</summary>
    void HandOverAtStop(Func<INode?, CancellationToken, Task> handOver)
    {
    }
}
