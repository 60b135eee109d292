using NodeGroups.Channels;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Provides methods to open channels, which deliver one-way messages to individual members, once and in
/// order.</summary>
public static class NodeChannelExtensions
{
    /// <summary>Opens a named channel on this node. Use the channel to send one-way messages to individual members,
    /// which must open a channel with the same name.</summary>
    /// <param name="node">The node. If it comes from dependency injection, this method waits until it has
    /// started.</param>
    /// <param name="name">The channel's name. See the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="receiver">Receives the messages of the other members.</param>
    /// <param name="cancellationToken">Cancels the call and closes the channel.</param>
    /// <returns>The open channel. Every member in view that responded within three seconds knows that this node has
    /// opened it.</returns>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="InvalidOperationException">A channel with this name is already open on this node.</exception>
    /// <exception cref="NotSupportedException">The node is a fake.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public static ValueTask<INodeChannel> OpenChannelAsync(
        this INode node, string name, IChannelReceiver receiver, CancellationToken cancellationToken = default) =>
        node.OpenChannelAsync(name, receiver, new NodeChannelOptions(), cancellationToken);

    /// <summary>Opens a named channel on this node, with the given options. Use the channel to send one-way messages to
    /// individual members, which must open a channel with the same name.</summary>
    /// <param name="node">The node. If it comes from dependency injection, this method waits until it has
    /// started.</param>
    /// <param name="name">The channel's name. See the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <param name="receiver">Receives the messages of the other members.</param>
    /// <param name="options">The options that control how this node sends messages on the channel.</param>
    /// <param name="cancellationToken">Cancels the call and closes the channel.</param>
    /// <returns>The open channel. Every member in view that responded within three seconds knows that this node has
    /// opened it.</returns>
    /// <exception cref="ArgumentException">The name or an option is not valid.</exception>
    /// <exception cref="InvalidOperationException">A channel with this name is already open on this node.</exception>
    /// <exception cref="NotSupportedException">The node is a fake.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public static async ValueTask<INodeChannel> OpenChannelAsync(
        this INode node,
        string name,
        IChannelReceiver receiver,
        NodeChannelOptions options,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        NameRules.ThrowIfInvalid(name);
        ArgumentNullException.ThrowIfNull(receiver);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        await node.WhenStartedAsync(cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();

        // An application's wrapper of a real node still returns real groups.
        return node.All is Group { Context.Node: Node real }
            ? await real.Channels.OpenAsync(name, receiver, options, cancellationToken).ConfigureAwait(false)
            : throw new NotSupportedException(
                $"{node.GetType().Name} does not support channels. In a test, use NodeGroups.Testing, or fake "
                + "INodeChannel.");
    }
}
