namespace NodeGroups;

/// <summary>Options of a subscription. Immutable.</summary>
public sealed record SubscriptionOptions
{
    /// <summary>Gets how many messages the subscription can buffer. When the buffer is full, the group's option
    /// <c>SlowReceivers</c> decides whether the <see href="../docs/gossip.md#slow-subscribers">oldest message is
    /// dropped or publishers wait</see>.</summary>
    /// <value>65,536 by default; 1 to 1,048,576.</value>
    /// <remarks>See <see cref="SlowReceiverPolicy.HoldPublishers"/> for how it changes the limit.</remarks>
    public int BufferLimit { get; init; } = 65_536;

    /// <summary>Gets how many bytes of messages the subscription can buffer. The newest message is always buffered,
    /// even if it exceeds the limit. In a process with a <see href="../docs/reference/limits.md#memory">small
    /// heap</see>, all subscriptions with the default limit share a quarter of the heap.</summary>
    /// <value>256 MiB by default; at least 1.</value>
    /// <remarks>See <see cref="SlowReceiverPolicy.HoldPublishers"/> for how it changes the limit.</remarks>
    public long BufferBytesLimit { get; init; } = 256L * 1024 * 1024;
}
