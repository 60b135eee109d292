using NodeGroups.Delivery;

namespace NodeGroups;

/// <summary>A subscription to one topic in one group. Enumerate it to receive messages; dispose it to end it.</summary>
/// <typeparam name="T">The message's type.</typeparam>
/// <remarks>
/// <para>If several readers enumerate it, each message goes to one of them.</para>
/// <para>The buffer is bounded, so a slow reader loses the oldest messages; see <see cref="Rumor{T}.DroppedBefore"/>.
/// With <see cref="SlowReceiverPolicy.HoldPublishers"/>, publishers wait before that happens.</para>
/// <para>Disposing it discards waiting messages. If the node stops, readers still get them.</para>
/// </remarks>
public interface ISubscription<T> : IAsyncEnumerable<Rumor<T>>, IAsyncDisposable
{
    /// <summary>Gets the topic.</summary>
    Topic<T> Topic { get; }

    /// <summary>Gets how many messages were dropped because the buffer was full.</summary>
    /// <remarks>A topic's first subscription also counts those for which there was no room before it was
    /// made.</remarks>
    long Dropped { get; }

    /// <summary>Gets how many messages were dropped because they could not be deserialized. Log event 1204 has the
    /// reason.</summary>
    long Unreadable { get; }

    /// <summary>Gets how many of the group's messages this node has given up, on any topic: a message that never
    /// arrived has no known topic.</summary>
    /// <remarks>A topic's first subscription also counts the losses within
    /// <see cref="Protocol.GossipSettings.Retention"/> before it was made. The default implementation returns
    /// 0.</remarks>
    long Lost => 0;

    /// <summary>Tells when messages were or may have been missed, even if no message follows, so that a cache can
    /// clear itself. It may warn although nothing of this topic is missing.</summary>
    /// <param name="cancellationToken">Ends the watching.</param>
    /// <returns>A stream that ends when the subscription is disposed or its node has stopped. The first report covers
    /// the time since the subscription was made. What happens while the reader is busy is summed up in one
    /// report.</returns>
    /// <remarks>Each enumeration gets all reports. The default implementation reports nothing, so a type that wraps a
    /// subscription has to forward this method.</remarks>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    IAsyncEnumerable<LossReport> WatchLossAsync(CancellationToken cancellationToken = default) =>
        AsyncEnumerable.Empty<LossReport>();
}
