using NodeGroups.Delivery;

namespace NodeGroups;

/// <summary>A subscription to one topic in one group. Enumerate it to receive messages; dispose it to end it.</summary>
/// <typeparam name="T">The message's type.</typeparam>
/// <remarks>
/// <para>If you enumerate the subscription several times concurrently, each message goes to only one of the
/// enumerations.</para>
/// <para>The buffer is bounded, so a slow subscriber loses the oldest messages; see
/// <see cref="Rumor{T}.DroppedBefore"/>. With <see cref="SlowReceiverPolicy.HoldPublishers"/>, publishers wait before
/// that happens.</para>
/// <para>Disposing the subscription discards its queued messages. If the node shuts down, you can still read
/// them.</para>
/// </remarks>
public interface ISubscription<T> : IAsyncEnumerable<Rumor<T>>, IAsyncDisposable
{
    /// <summary>Gets the topic.</summary>
    Topic<T> Topic { get; }

    /// <summary>Gets how many messages were dropped because the buffer was full.</summary>
    /// <remarks>The first subscription to a topic also counts the messages that were dropped for lack of space before
    /// it was created.</remarks>
    long Dropped { get; }

    /// <summary>Gets how many messages were dropped because they could not be deserialized. Log event 1204 gives the
    /// reason.</summary>
    long Unreadable { get; }

    /// <summary>Gets how many of the group's messages never reached this node. The count covers all topics, because the
    /// topic of a lost message is unknown.</summary>
    /// <remarks>A topic's first subscription also counts the losses within
    /// <see cref="Protocol.GossipSettings.Retention"/> before it was created. The default implementation returns
    /// 0.</remarks>
    long Lost => 0;

    /// <summary>Streams a report whenever the subscription has missed messages or may have missed some. Use the reports
    /// to clear a cache, for example.</summary>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <returns>A stream that ends when the subscription is disposed or its node has stopped. The first report covers
    /// the time since the subscription was created. Losses that occur while you process a report are combined into the
    /// next report.</returns>
    /// <remarks>A report arrives even if no other message follows. It does not always mean that a message of this topic
    /// is missing. Each enumeration gets all reports. The default implementation reports nothing, so a type that wraps
    /// a subscription has to forward this method.</remarks>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    IAsyncEnumerable<LossReport> WatchLossAsync(CancellationToken cancellationToken = default) =>
        AsyncEnumerable.Empty<LossReport>();
}
