using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Connects code that is created before the node, such as a framework's extension, to its start and stop.</summary>
public static class NodeStartExtensions
{
    /// <summary>Waits until the node of a container has started and joined the cluster. It does not start it.</summary>
    /// <param name="node">The node. For one that is not from <c>AddNodeGroups</c>, the task is complete.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    /// <returns>A task after which the node's members can be used. If a start fails, it waits for the next.</returns>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The container was disposed before the node had started.</exception>
    public static Task WhenStartedAsync(this INode node, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return (node as INodeParts)?.WhenStartedAsync(cancellationToken) ?? Task.CompletedTask;
    }

    /// <summary>Starts the node of a container unless it has started. It is for an operation that cannot wait for the
    /// host, because the host may wait for it.</summary>
    /// <param name="node">The node. For one that is not from <c>AddNodeGroups</c>, the task is complete.</param>
    /// <param name="cancellationToken">Cancels waiting, but not the start.</param>
    /// <returns>A task after which the node's members can be used. After a failure, another call tries again.</returns>
    /// <remarks>Until the host starts or <c>StartNodeAsync</c> is called, such a node serves no other node with a handler
    /// of the application, and writes no ready file. Like a host, it waits for a port or data folder in use. If an
    /// instance keeps them, the process continues as a job, with a node at a free port, and its host cannot start.</remarks>
    /// <exception cref="NodeOptionsException">The options are not valid.</exception>
    /// <exception cref="TransportException">The address is in use or not available.</exception>
    /// <exception cref="Values.DataFolderException">The data folder cannot be used.</exception>
    /// <exception cref="JoinFailedException">No seed node answered in time.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The container was disposed before the node had started.</exception>
    public static Task EnsureStartedAsync(this INode node, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return (node as INodeParts)?.EnsureStartedAsync(cancellationToken) ?? Task.CompletedTask;
    }

    /// <summary>Lets code publish what it has queued when the node's host stops, its container is disposed, or its process
    /// exits. Call it once, when there is something to publish. If a handler queues more after the function has started, call it
    /// again.</summary>
    /// <param name="node">The node. For one that is not from <c>AddNodeGroups</c>, nothing happens.</param>
    /// <param name="handOver">Gets the node, which still runs, and a token that ends its time. If the node has never
    /// started, as in a migration job, it gets a short-lived one at a free port. It gets null if that has reached no
    /// cluster within five seconds, and is not called if the options name no other node.</param>
    public static void HandOverAtStop(this INode node, Func<INode?, CancellationToken, Task> handOver)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(handOver);
        (node as INodeParts)?.HandOverAtStop(handOver);
    }
}
