using NodeGroups.Runtime;

namespace NodeGroups.Testing;

/// <content>The ways to get a cluster.</content>
public sealed partial class TestCluster
{
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Runs a scenario in virtual time, in a separate process.</summary>
    /// <param name="seed">The seed of all randomness. The same seed repeats the run exactly.</param>
    /// <param name="scenario">The scenario. It must be a static lambda or method, because it cannot use the state of
    /// this process.</param>
    /// <param name="cancellationToken">A token that ends the process of the run.</param>
    /// <returns>The run.</returns>
    /// <exception cref="ArgumentException">The scenario captures variables.</exception>
    /// <exception cref="TestClusterException">The scenario failed, or did something that cannot be
    /// simulated.</exception>
    public static Task<TestRun> RunAsync(
        int seed, Func<TestCluster, Task> scenario, CancellationToken cancellationToken = default) =>
        Runs.RunAsync(RunRequest.For(scenario, [seed]), cancellationToken);

    /// <summary>Runs a scenario with an argument in virtual time, in a separate process.</summary>
    /// <typeparam name="T">The argument's type.</typeparam>
    /// <param name="seed">The seed of all randomness. The same seed repeats the run exactly.</param>
    /// <param name="argument">A value for the scenario. Its public properties and fields are passed as JSON.</param>
    /// <param name="scenario">The scenario: a static lambda or method.</param>
    /// <param name="cancellationToken">A token that ends the process of the run.</param>
    /// <returns>The run.</returns>
    /// <exception cref="ArgumentException">The scenario captures variables, or the argument cannot be passed as
    /// JSON.</exception>
    /// <exception cref="TestClusterException">The scenario failed, or did something that cannot be
    /// simulated.</exception>
    public static Task<TestRun> RunAsync<T>(
        int seed, T argument, Func<TestCluster, T, Task> scenario, CancellationToken cancellationToken = default) =>
        Runs.RunAsync(RunRequest.For(scenario, [seed], argument), cancellationToken);

    /// <summary>Runs a scenario once for each of the given seeds, and stops at the first run that fails. The runs share
    /// one process.</summary>
    /// <param name="seeds">The seeds, for example <c>Enumerable.Range(1, 100)</c>.</param>
    /// <param name="scenario">The scenario: a static lambda or method.</param>
    /// <param name="cancellationToken">A token that ends the processes of the runs.</param>
    /// <returns>The runs, each with only the last 100 lines of its transcript.</returns>
    /// <remarks>The first seed also runs in a second process, to check that the scenario is repeatable. A seed that
    /// fails is run again alone, to check that a static field from an earlier run did not cause the failure.</remarks>
    /// <exception cref="ArgumentException">The scenario captures variables, or there is no seed.</exception>
    /// <exception cref="TestClusterException">A run failed, or two runs of one seed differ.</exception>
    public static Task<IReadOnlyList<TestRun>> RunManyAsync(
        IEnumerable<int> seeds, Func<TestCluster, Task> scenario, CancellationToken cancellationToken = default) =>
        Runs.RunManyAsync(RunRequest.For(scenario, seeds), cancellationToken);

    /// <summary>Runs a scenario with an argument once for each of the given seeds, and stops at the first run that
    /// fails. The runs share one process.</summary>
    /// <typeparam name="T">The argument's type.</typeparam>
    /// <param name="seeds">The seeds, for example <c>Enumerable.Range(1, 100)</c>.</param>
    /// <param name="argument">A value for the scenario. Its public properties and fields are passed as JSON.</param>
    /// <param name="scenario">The scenario: a static lambda or method.</param>
    /// <param name="cancellationToken">A token that ends the processes of the runs.</param>
    /// <returns>The runs, each with only the last 100 lines of its transcript.</returns>
    /// <exception cref="ArgumentException">The scenario captures variables, there is no seed, or the argument cannot be
    /// passed as JSON.</exception>
    /// <exception cref="TestClusterException">A run failed, or two runs of one seed differ.</exception>
    public static Task<IReadOnlyList<TestRun>> RunManyAsync<T>(
        IEnumerable<int> seeds,
        T argument,
        Func<TestCluster, T, Task> scenario,
        CancellationToken cancellationToken = default) =>
        Runs.RunManyAsync(RunRequest.For(scenario, seeds, argument), cancellationToken);

    /// <summary>Creates a cluster that runs in real time in this process. Use it for tests with a database server, or
    /// to debug with breakpoints.</summary>
    /// <param name="seed">The seed for IDs, delays and losses. Threads and timers still vary, so the same seed does not
    /// repeat a run.</param>
    /// <returns>The cluster, without hosts. Dispose it with <c>await using</c>.</returns>
    public static TestCluster Start(int seed = 1)
    {
        TimeProvider clock = TimeProvider.System;
        long started = clock.GetTimestamp();
        World world = new(seed, clock, new Transcript(() => clock.GetElapsedTime(started)))
        {
            Threads = ProcessPlatform.Instance,
        };
        return new TestCluster(world, s_checkInterval);
    }
}
