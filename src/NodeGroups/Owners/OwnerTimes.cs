namespace NodeGroups.Owners;

/// <summary>The times that govern work on keys.</summary>
internal static class OwnerTimes
{
    /// <summary>Gets how long a node owns a key before it starts, so that views agree and a brief owner does
    /// nothing.</summary>
    public static TimeSpan Settling => TimeSpan.FromSeconds(2);

    /// <summary>Gets how long cancelled work is waited for, here and by its next owner.</summary>
    public static TimeSpan Stopping => TimeSpan.FromSeconds(30);

    /// <summary>Gets how long a new owner waits for a member that does not answer.</summary>
    /// <remarks>It is shorter than <see cref="Stopping"/>, as a member that only this node cannot reach stays in view,
    /// and would delay every key.</remarks>
    public static TimeSpan Silence => TimeSpan.FromSeconds(5);

    public static TimeSpan FirstRetry => TimeSpan.FromSeconds(1);

    public static TimeSpan LongestRetry => TimeSpan.FromMinutes(1);
}
