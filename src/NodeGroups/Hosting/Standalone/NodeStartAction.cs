namespace NodeGroups;

/// <summary>An action of a new node. Its parent waits for it.</summary>
/// <param name="node">The node. It has joined the cluster, but not yet the group in which it starts.</param>
/// <param name="argument">The argument from the parent or the command line; null if there is none.</param>
/// <param name="cancellationToken">Is cancelled when the node has to stop.</param>
/// <returns>A task. If it fails, the node stops and its start fails.</returns>
public delegate ValueTask NodeStartAction(INode node, string? argument, CancellationToken cancellationToken);
