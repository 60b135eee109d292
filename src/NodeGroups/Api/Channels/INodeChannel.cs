namespace NodeGroups.Channels;

/// <summary>Sends one-way messages to individual members that have opened a channel of the same name.
/// Thread-safe.</summary>
/// <remarks>
/// <para>The messages from this node to one member arrive once, in the order of the calls, unless the member is
/// notified of a gap. Open a channel with <c>node.OpenChannelAsync</c>.</para>
/// <para>Disposing the channel sends the queued messages, for at most four seconds. Shutting down the node does the
/// same.</para>
/// </remarks>
public interface INodeChannel : IAsyncDisposable
{
    /// <summary>Gets the channel's name.</summary>
    string Name { get; }

    /// <summary>Gets the other nodes that have the channel open and have not failed, in the order of their
    /// IDs.</summary>
    /// <remarks>Use this list when you expect replies. Each of these members either can reply, or is reported to
    /// <see cref="IChannelReceiver.OnMemberLost"/>.</remarks>
    IReadOnlyList<Member> Members { get; }

    /// <summary>Gets all nodes for which the channel queues outgoing messages, in the order of their IDs.</summary>
    /// <remarks>Use this list to send a message to all nodes. In addition to <see cref="Members"/>, it contains the
    /// members that failed in the last 60 seconds and may return, and the nodes that have not yet reported whether they
    /// have the channel open.</remarks>
    IReadOnlyList<Member> Recipients { get; }

    /// <summary>Gets a value indicating whether the channel is closed, because it was disposed or its node has stopped.
    /// A closed channel accepts no messages.</summary>
    bool IsClosed => false;

    /// <summary>Queues a message for a member.</summary>
    /// <param name="member">The member.</param>
    /// <param name="message">The message, of at most 8 MiB. Do not change it until the task has completed.</param>
    /// <param name="cancellationToken">Cancels waiting for space in the queue, in which case the message is not
    /// sent.</param>
    /// <returns>True when the message is queued; false if the node is not among the <see cref="Recipients"/>.</returns>
    /// <remarks>Messages are sent in the order of the calls, even if you do not await them. The task waits while the
    /// member is 1 MiB behind, unless the member has acknowledged nothing for two seconds or exceeds
    /// <see cref="NodeChannelOptions.LagLimit"/>.</remarks>
    /// <exception cref="ArgumentException">The message is too large, or the member is this node.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The channel is closed, or the node has stopped.</exception>
    ValueTask<bool> SendAsync(
        Member member, ReadOnlyMemory<byte> message, CancellationToken cancellationToken = default);

    /// <summary>Queues a message that is dropped before other messages if the member's queue overflows.</summary>
    /// <remarks>If the message is dropped, the member is notified of a gap, but not at the message's position in the
    /// sequence.</remarks>
    /// <inheritdoc cref="SendAsync"/>
    ValueTask<bool> SendExpendableAsync(
        Member member, ReadOnlyMemory<byte> message, CancellationToken cancellationToken = default) =>
        SendAsync(member, message, cancellationToken);
}
