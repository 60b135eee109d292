using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Lets code that is created before the node wait for its start.</summary>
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
}
