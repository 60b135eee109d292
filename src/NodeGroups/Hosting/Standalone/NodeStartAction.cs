namespace NodeGroups;

/// <summary>A callback that a stand-alone host or a child node runs once it has joined the cluster. A parent waits
/// until the callback has completed.</summary>
/// <param name="node">The node. It has joined the cluster, but not yet the group in which it starts.</param>
/// <param name="argument">The argument from the parent or the command line; null if there is none.</param>
/// <param name="cancellationToken">Cancelled when the node shuts down.</param>
/// <returns>A task. If the task fails, startup fails and the node shuts down.</returns>
public delegate ValueTask NodeStartAction(INode node, string? argument, CancellationToken cancellationToken);
