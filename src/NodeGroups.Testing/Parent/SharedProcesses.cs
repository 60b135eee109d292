using System.Collections.Concurrent;

namespace NodeGroups.Testing;

/// <summary>
/// A pool of child processes that are reused for test runs in virtual time, to speed up the library's own tests. See
/// <see cref="RunSettings.ShareSwitch"/>.
/// </summary>
internal static class SharedProcesses
{
    /// <summary>The idle processes by their configuration. They end when this process does.</summary>
    private static readonly ConcurrentDictionary<string, ConcurrentStack<RunProcess>> s_idle = new();

    /// <returns>A result for each seed, up to the first that has failed.</returns>
    public static async Task<List<RunResult>> RunAsync(RunRequest request, CancellationToken cancellationToken)
    {
        ConcurrentStack<RunProcess> idle = s_idle.GetOrAdd(new RunCommand(request).Configuration, static _ => new());
        bool isUsed = idle.TryPop(out RunProcess? process);
        process ??= new RunProcess(request);
        List<RunResult>? results = null;
        try
        {
            results = await process.RunAsync(request, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (results is not null && process.IsIdle)
            {
                idle.Push(process);
            }
            else
            {
                await process.DisposeAsync().ConfigureAwait(false);
            }
        }

        return isUsed && results[^1].Failure is not null
            ? await ExplainAsync(request, results, cancellationToken).ConfigureAwait(false)
            : results;
    }

    /// <summary>
    /// Repeats a failed request in a new process, to find out whether an earlier test caused the failure. The result is
    /// a failure either way.
    /// </summary>
    private static async Task<List<RunResult>> ExplainAsync(
        RunRequest request, List<RunResult> results, CancellationToken cancellationToken)
    {
        List<RunResult> alone = await RunProcess.RunOnceAsync(request, cancellationToken).ConfigureAwait(false);
        if (alone[^1].Failure is not null)
        {
            return alone;
        }

        const string hint = "This run passes in a new process. Look for state that an earlier test left behind.";
        results[^1] = results[^1] with { Failure = $"{hint}{Environment.NewLine}{results[^1].Failure}" };
        return results;
    }
}
