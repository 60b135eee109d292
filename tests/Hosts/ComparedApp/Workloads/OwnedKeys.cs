using NodeGroups.Owners;

namespace NodeGroups.ComparedApp;

/// <summary>Each key has work on one instance. An operation looks whether its key has exactly one worker.</summary>
internal sealed class OwnedKeys(ScenarioRun run, Load load) : Workload(run, load)
{
    private static readonly string[] s_keys = [.. Enumerable.Range(0, 32).Select(static key => $"key{key}")];

    private readonly List<(Instance Worker, string Key)> _working = [];

    public override Task OpenAsync(Instance instance)
    {
        _ = instance.Node.RunOwnedAsync("workers", s_keys, async (key, stop) =>
        {
            Count("changes", Run.HasLoad ? 1 : 0);
            _working.Add((instance, key));
            await Task.Delay(Timeout.InfiniteTimeSpan, instance.Clock, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _working.Remove((instance, key));
        });
        return Task.CompletedTask;
    }

    public override Task PerformAsync(Instance instance, int number)
    {
        Instance[] workers =
        [
            .. _working.Where(work => work.Key == s_keys[number % s_keys.Length] && !work.Worker.WasKilled)
                .Select(static work => work.Worker),
        ];
        Count("missing", workers.Length == 0 ? 1 : 0);
        Count("stale", workers.Count(static worker => !worker.IsImpaired) > 1 ? 1 : 0);
        return Task.CompletedTask;
    }
}
