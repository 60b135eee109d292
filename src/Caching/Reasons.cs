namespace NodeGroups.Caching;

/// <summary>Why notices were dropped, as the metric says it.</summary>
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
    /// <summary>A member with this cache has failed, was replaced after that, or has returned after more than the
    /// <see href="../docs/reference/delivery.md#retention">retention</see>. Or this instance was declared dead, has
    /// <see href="../docs/reference/delivery.md#lost-messages">lost messages</see>, or was too slow for the invalidations.</summary>
    public const string Loss = "loss";

    /// <summary>The instance has met others that were running apart from it, for example because it started during a
    /// partition. Or its distributed cache has received changes that it had missed.</summary>
    public const string Merge = "merge";

    /// <summary>An instance could not publish some invalidations, and has told all to clear instead.</summary>
    public const string Request = "request";

    /// <summary>The cache threw while it applied an invalidation.</summary>
    public const string Failure = "failure";

    /// <summary>The cache was created more than the retention before its node joined, or its clock is far ahead of the
    /// others'.</summary>
    public const string Start = "start";
}
