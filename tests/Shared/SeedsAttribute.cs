namespace NodeGroups.Tests;

/// <summary>Gives a parameter the seeds from 1 on, for a costly test that only repeats itself with each. The gate runs
/// two of them. The stage <c>seeds</c> of the release check runs all, and finds the test by its
/// <see cref="Category"/>.</summary>
/// <remarks>A seed that has found a fault belongs in a case of its own, which the gate runs.</remarks>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class SeedsAttribute(int count) : RangeAttribute(1, Limit(count))
{
    public const string Category = "Seeds";

    /// <summary>Returns how many of a test's seeds are to run now.</summary>
    public static int Limit(int count) =>
        Environment.GetEnvironmentVariable("NODEGROUPS_ALL_SEEDS") is null ? Math.Min(count, 2) : count;
}
