namespace NodeGroups;

/// <summary>Options of a subscription. Immutable.</summary>
public sealed record SubscriptionOptions
{
    /// <summary>Gets how many messages can wait for the reader. Beyond that, the oldest is dropped.</summary>
    /// <value>65,536 by default; 1 to 1,048,576.</value>
    /// <remarks>See <see cref="SlowReceiverPolicy.HoldPublishers"/> for how it changes the limit.</remarks>
    public int BufferLimit { get; init; } = 65_536;

    /// <summary>Gets how many bytes of messages can wait for the reader. Beyond that, the oldest is dropped. The newest
    /// always fits.</summary>
    /// <value>256 MiB by default; at least 1.</value>
    /// <remarks>See <see cref="SlowReceiverPolicy.HoldPublishers"/> for how it changes the limit.</remarks>
    public long BufferBytesLimit { get; init; } = 256L * 1024 * 1024;
}
