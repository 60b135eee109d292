namespace NodeGroups.Runtime;

/// <summary>A node of the library, as opposed to a fake of <see cref="INode"/>. Extension methods find its clock and
/// its log here.</summary>
internal interface INodeParts
{
    /// <exception cref="InvalidOperationException">The node has not started.</exception>
    NodeContext Context { get; }

    /// <summary>Waits for the start. Only a container's node exists before that.</summary>
    Task WhenStartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
