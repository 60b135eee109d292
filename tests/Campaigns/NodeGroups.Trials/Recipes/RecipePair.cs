using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>A cluster of each recipe. They go through their steps side by side, as both mostly wait.</summary>
internal sealed class RecipePair : IAsyncDisposable
{
    public const int Hosts = 2 * RecipeCluster.Size;

    private const int LogLines = 30;
    private readonly (string Name, RecipeCluster Cluster, IRecipeRun Run)[] _recipes;
    private readonly TextWriter _error;

    /// <param name="network">A network of <see cref="Hosts"/> hosts; null to run all on loopback.</param>
    /// <param name="output">Gets a line for each step.</param>
    /// <param name="error">Gets what went wrong, and the end of the logs.</param>
    /// <param name="cancellationToken">Cancels all waiting.</param>
    public RecipePair(HostNetwork? network, TextWriter output, TextWriter error, CancellationToken cancellationToken)
    {
        BuiltProgram shop = new("FeatureFlags");
        BuiltProgram worker = new("WorkersByKey");
        FlagClient client = new(new BuiltProgram("NodeGroups.Tool"), network);
        RecipeCluster shops = new(shop, "web", network, first: 0, cancellationToken);
        RecipeCluster workers = new(worker, "worker", network, first: RecipeCluster.Size, cancellationToken);
        TextWriter lines = TextWriter.Synchronized(output);
        _error = TextWriter.Synchronized(error);
        _recipes =
        [
            ("flags", shops, new FlagsRun(shops, client, line => Report("flags", line))),
            ("workers", workers, new WorkersRun(workers, line => Report("workers", line))),
        ];

        void Report(string name, FormattableString line) =>
            lines.WriteLine($"{name}, {FormattableString.Invariant(line)}.");
    }

    /// <summary>Takes both recipes through some steps.</summary>
    /// <returns>Whether both have done their job.</returns>
    public async Task<bool> CheckAsync(Func<IRecipeRun, Task> steps)
    {
        bool[] results = await Task.WhenAll(_recipes.Select(async recipe =>
        {
            try
            {
                await steps(recipe.Run);
                return true;
            }
            catch (RecipeFailedException problem)
            {
                IEnumerable<string> logs = recipe.Cluster.Instances.SelectMany(
                    instance => instance.Log.TakeLast(LogLines).Select(line => $"{instance.Name}: {line}"));
                _error.WriteLine(string.Join('\n', logs.Append($"{recipe.Name} failed: {problem.Message}")));
                return false;
            }
        }));
        return !results.Contains(false);
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_recipes.Select(recipe => recipe.Cluster.DisposeAsync().AsTask()));
}
