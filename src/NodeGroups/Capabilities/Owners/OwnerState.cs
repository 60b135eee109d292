namespace NodeGroups.Owners;

/// <summary>What the owner of a key answers a node that waits outside the group.</summary>
/// <param name="Probation">How long a new node has to wait. Zero if a join disturbs no work.</param>
/// <param name="Failing">Null unless all its work keeps failing and no member can take it over. Then the
/// <see cref="OwnedKey.FailingTime"/>. A node of 0.1.1752 never reports it.</param>
internal readonly record struct OwnerState(TimeSpan Probation, TimeSpan? Failing = null)
{
    /// <summary>Gets whether the owner has work that a join would disturb.</summary>
    public bool IsWorking => Probation > TimeSpan.Zero && Failing is null;

    /// <summary>Reads the seconds of the probation and, if they follow, the milliseconds of failing.</summary>
    public static OwnerState? Read(ulong[]? numbers)
    {
        if (numbers is not [var seconds, ..])
        {
            return null;
        }

        TimeSpan? failing = null;
        if (numbers is [_, var milliseconds, ..])
        {
            failing = TimeSpan.FromMilliseconds(Math.Min(milliseconds, OwnerTimes.Stable.TotalMilliseconds));
        }

        return new OwnerState(TimeSpan.FromSeconds(Math.Min(seconds, OwnerTimes.Stable.TotalSeconds)), failing);
    }

    public ulong[] Write() => Failing is { } failing
        ? [(ulong)Probation.TotalSeconds, (ulong)failing.TotalMilliseconds]
        : [(ulong)Probation.TotalSeconds];
}
