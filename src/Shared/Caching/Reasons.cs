namespace NodeGroups.Caching;

/// <summary>The values of the metric tag that says why cache invalidations were dropped.</summary>
internal static class DropReasons
{
    public const string Damaged = "damaged";
    public const string Overflow = "overflow";
    public const string Refused = "refused";
    public const string Slow = "slow";
    public const string Stopped = "stopped";
}

/// <summary>Why a cache was cleared, as the metric and the log say it.</summary>
internal static class ClearReasons
{
    /// <summary>A member with this cache failed, was replaced after it failed, or returned after more than the
    /// <see href="../docs/reference/delivery.md#retention">retention</see>. The reason also applies if this instance
    /// was declared dead, <see href="../docs/reference/delivery.md#lost-messages">lost messages</see>, or could not
    /// keep up with the invalidations.</summary>
    public const string Loss = "loss";

    /// <summary>The instance found other instances that had been running separately, for example because it started
    /// during a partition. The reason also applies if its distributed cache received changes that it had
    /// missed.</summary>
    public const string Merge = "merge";

    /// <summary>An instance could not publish some invalidations, and told all instances to clear the cache
    /// instead.</summary>
    public const string Request = "request";

    /// <summary>The cache threw an exception while it applied an invalidation.</summary>
    public const string Failure = "failure";

    /// <summary>The time between the creation of the cache and the joining of its node exceeded the retention, or this
    /// instance's clock is far ahead of the other clocks.</summary>
    public const string Start = "start";
}
