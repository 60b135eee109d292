using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Provides methods to take part in a node's startup and shutdown. They are for code that is created before
/// the node, such as a framework integration.</summary>
public static class NodeStartExtensions
{
    /// <summary>Waits until a node from dependency injection has started and joined the cluster. This method does not
    /// start the node.</summary>
    /// <param name="node">The node. If it was not registered with <c>AddNodeGroups</c>, the method returns a completed
    /// task.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    /// <returns>A task that completes when the node is ready to use. If startup fails, the task waits for the next
    /// attempt.</returns>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The service provider was disposed before the node had
    /// started.</exception>
    public static Task WhenStartedAsync(this INode node, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return (node as INodeInternals)?.WhenStartedAsync(cancellationToken) ?? Task.CompletedTask;
    }

    /// <summary>Starts the node if it is not running yet. Call this method to use the node before the host starts, for
    /// example between <c>Build</c> and <c>Run</c>.</summary>
    /// <param name="node">The node. If it was not registered with <c>AddNodeGroups</c>, the method returns a completed
    /// task.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the node's startup.</param>
    /// <returns>A task that completes when the node is ready to use. If startup fails, call this method again to
    /// retry.</returns>
    /// <remarks>Until the host starts or <c>StartNodeAsync</c> is called, the node does not run the application's
    /// handlers for other nodes, and does not write the ready file. If the port or the data folder is in use, the node
    /// waits for it, as it does when the host starts. If another instance keeps using it, the node starts on a free
    /// port, as for a short-lived program, and the host cannot start.</remarks>
    /// <exception cref="NodeOptionsException">The options are not valid.</exception>
    /// <exception cref="TransportException">The address is in use or not available.</exception>
    /// <exception cref="Values.DataFolderException">The data folder cannot be used.</exception>
    /// <exception cref="JoinFailedException">No seed node responded in time.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The service provider was disposed before the node had
    /// started.</exception>
    public static Task EnsureStartedAsync(this INode node, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return (node as INodeInternals)?.EnsureStartedAsync(cancellationToken) ?? Task.CompletedTask;
    }

    /// <summary>Registers a callback that can publish your queued data before the application ends. The callback runs
    /// when the host shuts down, the service provider is disposed, or the process exits.</summary>
    /// <param name="node">The node. If it was not registered with <c>AddNodeGroups</c>, the method does
    /// nothing.</param>
    /// <param name="handOver">The callback. It receives the running node, and a token that is cancelled when its time
    /// is up.</param>
    /// <remarks>Call this method once, when there is something to publish. If a handler queues more data after the
    /// callback has started, call this method again. If the node never started, as in a migration, the callback
    /// receives a temporary node on a free port, or null if that node cannot reach the cluster within five seconds. The
    /// callback does not run if the node never started and the options name no other node.</remarks>
    public static void HandOverAtStop(this INode node, Func<INode?, CancellationToken, Task> handOver)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(handOver);
        (node as INodeInternals)?.HandOverAtStop(handOver);
    }
}
