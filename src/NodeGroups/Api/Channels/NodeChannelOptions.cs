namespace NodeGroups.Channels;

/// <summary>How a node sends in one channel. Other members need not have the same options.</summary>
public sealed class NodeChannelOptions
{
    /// <summary>Gets the age of a member's oldest queued message from which the senders of a
    /// <see href="../docs/channels.md#when-something-fails">channel</see> no longer wait for it. Without it, they wait for as
    /// long as the member makes progress.</summary>
    /// <remarks>With a limit, a slow member falls behind alone, and loses messages when its queue overflows.</remarks>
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
