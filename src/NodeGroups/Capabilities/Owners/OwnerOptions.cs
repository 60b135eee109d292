namespace NodeGroups.Owners;

/// <summary>Options for work that runs on the owner of a key. Immutable.</summary>
public sealed record OwnerOptions
{
    /// <summary>Gets how many members of its group a node must see in order to
    /// <see href="../docs/owners.md#require-a-majority">work on its keys</see>. It counts itself, but no suspected
    /// member, and checks every second that enough of them answer.</summary>
    /// <value>1 by default, so each side of a network split does all the work. At least 1.</value>
    /// <remarks>Set it to more than half of the greatest number of members, and only one side of a split
    /// continues.</remarks>
    public int MinimumMembers { get; init; } = 1;

    /// <summary>Gets how long <see href="../docs/owners.md#guarantees">cancelled work</see> may take to end. After that,
    /// its next owner starts, and a node that stops no longer waits for it.</summary>
    /// <value>30 seconds by default. Above zero, and at most a day.</value>
    /// <remarks>Set it above the longest step of the work that takes no token, on all members.</remarks>
    public TimeSpan HandOverTimeout { get; init; } = TimeSpan.FromSeconds(30);

    internal void Validate()
    {
        if (HandOverTimeout <= TimeSpan.Zero || HandOverTimeout > TimeSpan.FromDays(1))
        {
            throw new ArgumentOutOfRangeException(
                nameof(HandOverTimeout),
                HandOverTimeout,
                "HandOverTimeout must be greater than zero and at most one day.");
        }

        if (MinimumMembers < 1)
        {
            throw new ArgumentOutOfRangeException(
                nameof(MinimumMembers), MinimumMembers, "MinimumMembers must be at least 1.");
        }
    }
}
