using System.Diagnostics.CodeAnalysis;

namespace NodeGroups;

/// <summary>Starts the container's node, once. Thread-safe.</summary>
/// <remarks>
/// A host starts the node before the hosted services. An application without a host awaits
/// <see cref="StartAsync(CancellationToken)"/> or
/// <see cref="NodeGroupsServiceCollectionExtensions.StartNodeAsync"/>. All containers that are built from the services of
/// one host share one node.
/// </remarks>
public sealed class NodeStarter : IAsyncDisposable, IDisposable
{
    internal NodeStarter(ApplicationNode shared, NodeSetup setup)
    {
        Shared = shared;
        Setup = setup;
        Node = new ContainerNode(this);
    }

    /// <summary>Gets the node, also before it has started.</summary>
    /// <remarks>Until the node has started, its members throw <see cref="InvalidOperationException"/>.</remarks>
    public INode Node { get; }

    internal ApplicationNode Shared { get; }

    internal NodeSetup Setup { get; }

    /// <inheritdoc cref="ApplicationNode.Running"/>
    internal INode Running => Shared.Running;

    /// <inheritdoc cref="ApplicationNode.Current"/>
    internal INode? Current => Shared.Current;

    /// <summary>Starts the node unless it has started. After a failure, another call tries again.</summary>
    /// <param name="cancellationToken">Cancels the start. If another call has started the node, it cancels
    /// waiting.</param>
    /// <returns>The running node.</returns>
    /// <exception cref="NodeOptionsException">The options are not valid.</exception>
    /// <exception cref="TransportException">The address is in use or not available.</exception>
    /// <exception cref="Values.DataFolderException">The data folder cannot be used.</exception>
    /// <exception cref="JoinFailedException">No seed node answered in time.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The container was disposed.</exception>
    public async Task<INode> StartAsync(CancellationToken cancellationToken = default)
    {
        await StartAsync(StartCause.Call, cancellationToken).ConfigureAwait(false);
        return Node;
    }

    /// <summary>Stops the node, or cancels its start. A node that is shared with the host's container keeps
    /// running.</summary>
    /// <returns>A task that completes when the node has stopped.</returns>
    public async ValueTask DisposeAsync() => await Shared.RemoveContainerAsync(Setup).ConfigureAwait(false);

    /// <summary>Blocks, as the disposal of a host does.</summary>
    [SuppressMessage("Design", "CA1063", Justification = "Only a container is meant to call it.")]
    void IDisposable.Dispose() => Shared.RemoveContainerAsync(Setup).GetAwaiter().GetResult();

    /// <inheritdoc cref="ApplicationNode.StartAsync"/>
    internal Task StartAsync(StartCause cause, CancellationToken cancellationToken) =>
        Shared.StartAsync(Setup, cause, cancellationToken);
}
