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
}
