namespace NodeGroups.Testing.Tests;

/// <summary>Runs a scenario in a test that has <see cref="SeedsAttribute"/>. Only the soak runs its first seed twice, to
/// check that it repeats.</summary>
internal static class Seeded
{
    public static Task RunAsync(IEnumerable<int> seeds, Func<TestCluster, Task> scenario) =>
        SeedsAttribute.Of(seeds) is [int only]
            ? TestCluster.RunAsync(only, scenario)
            : TestCluster.RunManyAsync(seeds, scenario);

    public static Task RunAsync<T>(IEnumerable<int> seeds, T argument, Func<TestCluster, T, Task> scenario) =>
        SeedsAttribute.Of(seeds) is [int only]
            ? TestCluster.RunAsync(only, argument, scenario)
            : TestCluster.RunManyAsync(seeds, argument, scenario);
}
