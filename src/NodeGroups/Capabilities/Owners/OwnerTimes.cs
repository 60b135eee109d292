namespace NodeGroups.Owners;

/// <summary>The times that govern work on keys.</summary>
internal static class OwnerTimes
{
    /// <summary>Gets how long a node owns a key before it starts, so that views agree and a brief owner does
    /// nothing.</summary>
    public static TimeSpan Settling => TimeSpan.FromSeconds(2);

    /// <summary>Gets how long a new owner waits for a member that does not answer.</summary>
    /// <remarks>It is short, as a member that only this node cannot reach stays in view, and would delay every
    /// key.</remarks>
    public static TimeSpan Silence => TimeSpan.FromSeconds(5);

    public static TimeSpan FirstRetry => TimeSpan.FromSeconds(1);

    public static TimeSpan LongestRetry => TimeSpan.FromMinutes(1);

    /// <summary>Gets how long work fails before it moves, so that a brief outage moves nothing.</summary>
    public static TimeSpan Failing => TimeSpan.FromSeconds(10);

    /// <summary>Gets how long a node stays out of the group at least, after its work has kept failing.</summary>
    public static TimeSpan FirstAbsence => TimeSpan.FromMinutes(1);

    public static TimeSpan LongestAbsence => TimeSpan.FromMinutes(16);

    /// <summary>Gets how long a single key stays with a member at least while its work fails on all, so that it is
    /// tried about as often as by one instance.</summary>
    public static TimeSpan Turn => LongestRetry;

    public static TimeSpan FirstProbation => TimeSpan.FromSeconds(30);

    /// <summary>Gets the time after which a member counts as one that stays. No probation is longer.</summary>
    public static TimeSpan Stable => TimeSpan.FromHours(1);
}
