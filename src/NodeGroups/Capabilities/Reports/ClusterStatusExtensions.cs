using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Reports the state of a cluster.</summary>
public static class ClusterStatusExtensions
{
    private static readonly CallOptions s_reportOptions = new() { Timeout = TimeSpan.FromSeconds(3) };
    private static readonly CallOptions s_testOptions = new() { Timeout = TimeSpan.FromSeconds(10) };

    /// <summary>Returns the status of the cluster as this node sees it.</summary>
    /// <param name="node">The node.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The report. The figures of other members can be a few seconds old.</returns>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    public static ValueTask<ClusterStatus> GetClusterStatusAsync(
        this INode node, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node.CallAsync(node.Address, ClusterMethods.Report, default, null, cancellationToken);
    }

    /// <summary>Asks another member for the status of the cluster as that member sees it.</summary>
    /// <param name="node">This node.</param>
    /// <param name="reporter">The member whose view of the cluster is returned.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The report.</returns>
    /// <exception cref="CallFailedException">The member did not respond within three seconds, or its version is too
    /// old.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    public static ValueTask<ClusterStatus> GetClusterStatusAsync(
        this INode node, Member reporter, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node.CallAsync(reporter, ClusterMethods.Report, default, s_reportOptions, cancellationToken);
    }

    /// <summary>Sends a test message to all members by gossip, and reports which members received it.</summary>
    /// <param name="node">The node that sends the test message, at most once per second.</param>
    /// <param name="cancellationToken">Cancels waiting for members.</param>
    /// <returns>The result, which is available within five seconds.</returns>
    /// <exception cref="CallFailedException">The last test message was sent less than a second ago.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    public static ValueTask<TestMessageResult> SendTestMessageAsync(
        this INode node, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node.CallAsync(node.Address, ClusterMethods.Test, default, s_testOptions, cancellationToken);
    }

    /// <inheritdoc cref="SendTestMessageAsync(INode, CancellationToken)" path="/*[not(self::param)]"/>
    /// <param name="node">This node.</param>
    /// <param name="sender">The member that sends the test message, at most once per second.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="CallFailedException">The member did not respond, its version is too old, or its last test
    /// message was sent less than a second ago.</exception>
    public static ValueTask<TestMessageResult> SendTestMessageAsync(
        this INode node, Member sender, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node.CallAsync(sender, ClusterMethods.Test, default, s_testOptions, cancellationToken);
    }

    /// <summary>Returns the status of a member.</summary>
    /// <param name="node">This node.</param>
    /// <param name="member">The member to query, which can be this node.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The status.</returns>
    /// <exception cref="CallFailedException">The member did not respond.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    public static ValueTask<NodeStatus> GetStatusAsync(
        this INode node, Member member, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node.CallAsync(member, BuiltInMethods.Status, default, null, cancellationToken);
    }
}
