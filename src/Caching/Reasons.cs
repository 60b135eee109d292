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
    public const string Failure = "failure";
    public const string Loss = "loss";
    public const string Merge = "merge";
    public const string Request = "request";
    public const string Start = "start";
}
