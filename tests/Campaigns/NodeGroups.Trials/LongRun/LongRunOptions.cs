namespace NodeGroups.Trials;

/// <summary>Settings of a <see cref="LongRun"/>.</summary>
/// <param name="Days">The number of days; at least 2, as the last one is compared with the first.</param>
/// <param name="Nodes">The number of nodes that are there on every day; at least 4.</param>
/// <param name="Seed">The random seed.</param>
internal sealed record LongRunOptions(int Days, int Nodes, ulong Seed)
{
    /// <summary>Gets the length of a day. Ended processes are remembered for as long.</summary>
    /// <value>24 hours; at least 2 hours.</value>
    public TimeSpan Day { get; init; } = TimeSpan.FromHours(24);
}
