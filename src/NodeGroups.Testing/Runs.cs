namespace NodeGroups.Testing;

/// <summary>
/// Implements <c>TestCluster.RunAsync</c> and <c>RunManyAsync</c>. It runs test scenarios in virtual time in child
/// processes, and turns each result into a <see cref="TestRun"/> or a <see cref="TestClusterException"/>.
/// </summary>
internal static class Runs
{
    public static async Task<TestRun> RunAsync(RunRequest request, CancellationToken cancellationToken)
    {
        RunResult result = await RunAloneAsync(request, request.Seeds[0], cancellationToken).ConfigureAwait(false);
        return result.Failure is null ? new TestRun(result) : throw Fail(result, request);
    }

    public static async Task<IReadOnlyList<TestRun>> RunManyAsync(
        RunRequest request, CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<List<RunResult>> all = RunInProcessAsync(request, over.Token);
        RunResult again;
        try
        {
            again = await RunAloneAsync(request, request.Seeds[0], cancellationToken).ConfigureAwait(false);
            if (again.Failure is not null)
            {
                throw Fail(again, request);
            }
        }
        catch
        {
            await over.CancelAsync().ConfigureAwait(false);
            await ((Task)all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        List<RunResult> results = await all.ConfigureAwait(false);
        if (RunDifference.Find(results[0], again) is { } difference)
        {
            throw Fail(difference, request);
        }

        return results[^1].Failure is null
            ? [.. results.Select(static result => new TestRun(result.Shorten()))]
            : throw await ExplainAsync(request, results, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Repeats the failed seed alone. If it then passes, the replay command includes the earlier seeds.
    /// </summary>
    private static async Task<TestClusterException> ExplainAsync(
        RunRequest request, List<RunResult> results, CancellationToken cancellationToken)
    {
        RunResult failed = results[^1];
        RunResult alone = await RunAloneAsync(request, failed.Seed, cancellationToken).ConfigureAwait(false);
        if (alone.Failure is not null)
        {
            return Fail(alone, request);
        }

        const string hint =
            "This seed passes when it runs alone. Look for a static field or a file that keeps state from earlier "
            + "seeds, or for a source of time or randomness that the seed does not control.";
        return new TestClusterException(
            failed with { Failure = $"{hint}{Environment.NewLine}{failed.Failure}" },
            new RunCommand(request with { Seeds = [.. request.Seeds.Take(results.Count)] }).Replay);
    }

    private static async Task<RunResult> RunAloneAsync(
        RunRequest request, int seed, CancellationToken cancellationToken)
    {
        List<RunResult> results =
            await RunInProcessAsync(request with { Seeds = [seed] }, cancellationToken).ConfigureAwait(false);
        return results[0];
    }

    private static async Task<List<RunResult>> RunInProcessAsync(RunRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return request.SharesProcess
            ? await SharedProcesses.RunAsync(request, cancellationToken).ConfigureAwait(false)
            : await RunProcess.RunOnceAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private static TestClusterException Fail(RunResult result, RunRequest request) =>
        new(result, new RunCommand(request with { Seeds = [result.Seed] }).Replay);
}
