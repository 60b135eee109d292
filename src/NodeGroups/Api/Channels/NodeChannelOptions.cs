namespace NodeGroups.Channels;

/// <summary>Options for how a node sends messages in a channel. Other members can have different options.</summary>
public sealed class NodeChannelOptions
{
    /// <summary>Gets how far a member can fall behind before senders on a
    /// <see href="../docs/channels.md#when-something-fails">channel</see> stop waiting for that member. The lag is the
    /// age of the oldest message that is queued for the member. If not set, senders wait for as long as the member
    /// makes progress.</summary>
    /// <remarks>With a limit, a slow member does not delay the other members, but loses messages when its queue
    /// overflows.</remarks>
    /// <value>Above zero, and at most a day.</value>
    public TimeSpan? LagLimit { get; init; }

    internal void Validate()
    {
        if (LagLimit is { } limit)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero, nameof(LagLimit));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, TimeSpan.FromDays(1), nameof(LagLimit));
        }
    }
}
