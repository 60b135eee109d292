namespace NodeGroups.Channels;

/// <summary>Sends one-way messages to single members that have opened a channel of the same name.
/// Thread-safe.</summary>
/// <remarks>
/// <para>The messages from this node to one member arrive once, in the order of the calls, unless the member is told of
/// a gap. Open a channel with <c>node.OpenChannelAsync</c>.</para>
/// <para>Disposing it sends what is queued, for at most four seconds. A node that stops does that, too.</para>
/// </remarks>
public interface INodeChannel : IAsyncDisposable
{
    /// <summary>Gets the channel's name.</summary>
    string Name { get; }

    /// <summary>Gets the other nodes that have the channel open and have not failed, in the order of their
    /// ids.</summary>
    /// <remarks>Use it for questions: each of these members answers, or is reported to
    /// <see cref="IChannelReceiver.OnMemberLost"/>.</remarks>
    IReadOnlyList<Member> Members { get; }

    /// <summary>Gets all nodes for which the channel keeps a queue, in the order of their ids.</summary>
    /// <remarks>Use it for messages to all. Besides <see cref="Members"/>, it has those that have failed in the last 60
    /// seconds and may return, and nodes that have not yet said whether they have the channel.</remarks>
    IReadOnlyList<Member> Recipients { get; }

    /// <summary>Gets whether the channel accepts no more sends, because it is disposed or its node has stopped.</summary>
    bool IsClosed => false;

    /// <summary>Queues a message for a member.</summary>
    /// <param name="member">The member.</param>
    /// <param name="message">The message, of at most 8 MiB. Do not change it until the task has completed.</param>
    /// <param name="cancellationToken">Cancels waiting for room. The message is not sent then.</param>
    /// <returns>True when the message is queued; false if the node is not among the <see cref="Recipients"/>.</returns>
    /// <remarks>The call fixes the message's place in the order, even if you do not await it. The task waits while the
    /// member is 1 MiB behind, unless it has confirmed nothing for two seconds, or exceeds the
    /// <see cref="NodeChannelOptions.LagLimit"/>.</remarks>
    /// <exception cref="ArgumentException">The message is too large, or the member is this node.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The channel is closed, or the node has stopped.</exception>
    ValueTask<bool> SendAsync(
        Member member, ReadOnlyMemory<byte> message, CancellationToken cancellationToken = default);

    /// <summary>Queues a message that is dropped before the others if the member's queue overflows.</summary>
    /// <remarks>The member is told of a gap then, but not at the message's place in the order.</remarks>
    /// <inheritdoc cref="SendAsync"/>
    ValueTask<bool> SendExpendableAsync(
        Member member, ReadOnlyMemory<byte> message, CancellationToken cancellationToken = default) =>
        SendAsync(member, message, cancellationToken);
}
