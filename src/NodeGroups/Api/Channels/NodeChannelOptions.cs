namespace NodeGroups.Channels;

/// <summary>How a node sends in one channel. Other members need not have the same options.</summary>
public sealed class NodeChannelOptions
{
    /// <summary>Gets the age of a member's oldest queued message from which senders no longer wait for that member,
    /// even if it makes progress. If null, which is the default, they wait for as long as it makes progress.</summary>
    /// <remarks>With a limit, a slow member falls behind alone, and loses messages when its queue overflows.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is not positive, or is more than a day.</exception>
    public TimeSpan? LagLimit
    {
        get;
        init => field = value <= TimeSpan.Zero || value > TimeSpan.FromDays(1)
            ? throw new ArgumentOutOfRangeException(nameof(value), value, "LagLimit must be positive, up to a day.")
            : value;
    }
}
