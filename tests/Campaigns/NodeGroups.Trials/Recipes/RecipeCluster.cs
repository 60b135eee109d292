using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>Three instances of a recipe, each with a data folder and an address to which it returns.</summary>
/// <param name="recipe">The recipe's program.</param>
/// <param name="prefix">How the names of the instances begin.</param>
/// <param name="network">A host for each instance; null to run all on loopback.</param>
/// <param name="first">The number of the first instance, and of its host.</param>
/// <param name="cancellationToken">Cancels all waiting.</param>
internal sealed class RecipeCluster(
    BuiltProgram recipe, string prefix, HostNetwork? network, int first, CancellationToken cancellationToken)
    : IAsyncDisposable
{
    public const int Size = 3;

    /// <summary>The limit of each wait. It is no aim, and only ends a run that hangs.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The variables of released nodes, which should leave the processors to the recipes.</summary>
    private static readonly (string, string)[] s_lightLoad =
        [("UPGRADE_PAUSE", "250"), ("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0"), ("DOTNET_TieredPGO", "0")];

    private readonly DirectoryInfo _folders = Directory.CreateTempSubdirectory("nodegroups-");
    private readonly List<RecipeInstance> _instances = [];
    private readonly List<UpgradeNode> _released = [];
    private readonly Dictionary<int, string> _addresses = [];

    /// <summary>Gets all instances, past ones included.</summary>
    public IReadOnlyList<RecipeInstance> Instances => _instances;

    public RecipeInstance[] Running => [.. _instances.Where(instance => instance.IsRunning)];

    /// <summary>Starts the instances one by one.</summary>
    /// <param name="released">The program of released nodes, which start first and which the instances replace; null
    /// for none.</param>
    /// <param name="check">Checks an instance that has started, while the node that it replaces still runs.</param>
    public async Task FormAsync(string? released, Func<RecipeInstance, Task> check)
    {
        while (released is not null && _released.Count < Size)
        {
            string name = $"released-{_released.Count + 1}";
            _released.Add(await UpgradeNode.StartAsync(released, name, _released, s_lightLoad));
        }

        for (int number = first; number < first + Size; number++)
        {
            await check(await StartAsync(number));
            if (released is not null)
            {
                await StopReleasedAsync(_released[0]);
            }
        }
    }

    /// <summary>Starts an instance, and waits until its host has started.</summary>
    public async Task<RecipeInstance> StartAsync(int number) => (await StartTogetherAsync([number]))[0];

    /// <summary>Stops an instance in order.</summary>
    public Task StopAsync(RecipeInstance instance) => WithinLimitAsync($"{instance.Name} to stop", instance.StopAsync);

    /// <summary>Kills all instances, and starts them again at the same time.</summary>
    public async Task RestartAllAsync()
    {
        await Task.WhenAll(Running.Select(instance => instance.KillAsync()));
        await StartTogetherAsync(Enumerable.Range(first, Size));
    }

    /// <summary>Drops all packets between an instance and the others.</summary>
    /// <returns>A task that ends after the time for which the cut is to last.</returns>
    public Task CutOffAsync(RecipeInstance instance, TimeSpan time)
    {
        network!.Cut(Running.Except([instance]).Select(other => (instance.Number, other.Number)));
        return DelayAsync(time);
    }

    public Task DelayAsync(TimeSpan time) => Task.Delay(time, cancellationToken);

    /// <summary>Waits until a condition holds.</summary>
    /// <exception cref="RecipeFailedException">It does not in time, or an instance has crashed.</exception>
    public Task WaitUntilAsync(string what, Func<CancellationToken, Task<bool>> holds) =>
        WithinLimitAsync(what, async limit =>
        {
            while (true)
            {
                if (_instances.Find(instance => instance.HasCrashed) is { } crashed)
                {
                    throw new RecipeFailedException($"{crashed.Name} has ended by itself.");
                }

                if (await holds(limit))
                {
                    return;
                }

                await Task.Delay(s_pollInterval, limit);
            }
        });

    /// <summary>Runs something that could hang.</summary>
    /// <exception cref="RecipeFailedException">It does.</exception>
    public async Task WithinLimitAsync(string what, Func<CancellationToken, Task> run)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_patience);
        try
        {
            await run(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new RecipeFailedException($"Waited a minute in vain for {what}.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _released.ForEach(node => node.Dispose());
        await Task.WhenAll(_instances.Select(instance => instance.DisposeAsync().AsTask()));
        _folders.Delete(recursive: true);
    }

    private async Task<RecipeInstance[]> StartTogetherAsync(IEnumerable<int> numbers)
    {
        RecipeInstance[] started = [.. numbers.Select(Launch)];
        foreach (RecipeInstance instance in started)
        {
            await WaitUntilAsync($"{instance.Name} to start", _ => Task.FromResult(instance.HasStarted));
            _addresses[instance.Number] = instance.Address;
        }

        return started;
    }

    private RecipeInstance Launch(int number)
    {
        string name = $"{prefix}-{number - first + 1}";
        string anyPort = $"{(network is null ? "127.0.0.1" : HostNetwork.AddressOf(number))}:0";

        // An upgrade joins through the released nodes, for as long as one of them runs.
        string[] seeds = _released.Count > 0 ? [.. _released.Select(node => node.Address)] : [.. _addresses.Values];
        string[] joining = seeds.Length > 0 ? [$"--NodeGroups:Seeds={string.Join(',', seeds)}"] : [];
        ProcessStartInfo start = recipe.Prepare(
        [
            "--urls=http://127.0.0.1:0",
            $"--NodeGroups:Name={name}",
            $"--NodeGroups:Listen={_addresses.GetValueOrDefault(number, anyPort)}",
            $"--NodeGroups:DataFolder={Path.Combine(_folders.FullName, name)}",
            .. joining,
            .. RecipeInstance.LogArguments,
        ]);
        if (network is not null)
        {
            start.Environment["NODEGROUPS_ALLOW_INSECURE_PEERS"] = "true";
            network.Place(start, number);
        }

        _instances.Add(new RecipeInstance(number, name, start));
        return _instances[^1];
    }

    private async Task StopReleasedAsync(UpgradeNode node)
    {
        await WithinLimitAsync($"{node.Name} to stop", node.StopAsync);

        // Its counts are no rule here: a recipe has no handler for its calls. The trial "upgrade" checks them.
        if (node.Report is null)
        {
            throw new RecipeFailedException($"{node.Name} has crashed.");
        }

        _released.Remove(node);
        node.Dispose();
    }
}
