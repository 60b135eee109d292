using NodeGroups.Channels;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Opens channels: one-way messages to single members, once and in order.</summary>
public static class NodeChannelExtensions
{
    /// <summary>Opens a channel to all nodes that open one of the same name.</summary>
    /// <param name="node">The node. If it is a container's, this waits for its start.</param>
    /// <param name="name">The channel's name. See <see cref="NameRules"/>.</param>
    /// <param name="receiver">Receives the messages of the other members.</param>
    /// <param name="cancellationToken">Cancels the call and closes the channel.</param>
    /// <returns>The channel. Every member in view that has answered within three seconds knows this one.</returns>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="InvalidOperationException">This node has a channel of that name open.</exception>
    /// <exception cref="NotSupportedException">The node is a fake.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The node has stopped.</exception>
    public static ValueTask<INodeChannel> OpenChannelAsync(
        this INode node, string name, IChannelReceiver receiver, CancellationToken cancellationToken = default) =>
        node.OpenChannelAsync(name, receiver, new NodeChannelOptions(), cancellationToken);

    /// <summary>Opens a channel with options.</summary>
    /// <param name="node">The node. If it is a container's, this waits for its start.</param>
    /// <param name="name">The channel's name. See <see cref="NameRules"/>.</param>
    /// <param name="receiver">Receives the messages of the other members.</param>
    /// <param name="options">How this node sends in the channel.</param>
    /// <param name="cancellationToken">Cancels the call and closes the channel.</param>
    /// <returns>The channel. Every member in view that has answered within three seconds knows this one.</returns>
    /// <exception cref="ArgumentException">The name or an option is not valid.</exception>
    /// <exception cref="InvalidOperationException">This node has a channel of that name open.</exception>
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
