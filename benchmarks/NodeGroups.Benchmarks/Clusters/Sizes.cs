namespace NodeGroups.Benchmarks.Clusters;

/// <summary>How many nodes take part. A dry run, which asks only whether all still works, takes the smallest.</summary>
public static class Sizes
{
    /// <summary>The environment variable that marks a dry run for child processes.</summary>
    public const string DryVariable = "NODEGROUPS_BENCHMARKS_DRY";

    /// <summary>Gets whether this is a dry run.</summary>
    public static bool IsDry => Environment.GetEnvironmentVariable(DryVariable) == "1";

    /// <summary>Gets the sizes of <c>GossipVersusBroadcast</c>.</summary>
    public static IEnumerable<int> Overview => Reduce(10, 30);

    /// <summary>Gets the sizes of <c>FanOutBenchmarks</c>.</summary>
    public static IEnumerable<int> FanOut => Reduce(10, 25, 50);

    /// <summary>Gets the sizes of <c>JoinBenchmarks</c> and <c>KillBenchmarks</c>.</summary>
    public static IEnumerable<int> Convergence => Reduce(10, 50);

    private static int[] Reduce(params int[] sizes) => IsDry ? sizes[..1] : sizes;
}
