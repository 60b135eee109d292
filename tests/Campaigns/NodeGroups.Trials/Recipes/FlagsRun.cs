using System.Diagnostics;

namespace NodeGroups.Trials;

/// <summary>Checks that all instances of the recipe "Feature flags" follow the flag <c>Beta</c>.</summary>
/// <remarks>The time of a flag includes the start of the command that sets it.</remarks>
internal sealed class FlagsRun(RecipeCluster cluster, FlagClient client, Action<FormattableString> report) : IRecipeRun
{
    private const string Beta = "Beta";

    /// <summary>A flag that the shop does not show, so that both sides of a cut have one to bring.</summary>
    private const string Search = "Search";

    /// <summary>Long enough for the others to remove the frozen instance.</summary>
    private static readonly TimeSpan s_freeze = TimeSpan.FromSeconds(12);

    private bool _isOn;

    public async Task StartAsync(string? released)
    {
        long start = Stopwatch.GetTimestamp();
        await cluster.FormAsync(released, async instance =>
        {
            await ExpectAsync(instance, _isOn, "at its first request");

            // The next instance must find the flag on: off is also what it shows without any value.
            do
            {
                await SwitchAsync(cluster.Running);
            }
            while (!_isOn);
        });
        string step = released is null ? "start" : "upgrade";
        report($"{step}: took {Since(start):0.00} s; later instances had the flag at their first request");
    }

    public async Task DisturbAsync()
    {
        report($"all run: a flag reached all in {await SwitchAsync(cluster.Running):0.00} s");
        await EndAndReturnAsync("orderly stop", cluster.StopAsync);
        await EndAndReturnAsync("kill -9", instance => instance.KillAsync());
        await FreezeAsync();
        await KillAllAsync();
    }

    public async Task CutAsync(TimeSpan time)
    {
        RecipeInstance alone = cluster.Running[0];
        RecipeInstance[] others = cluster.Running[1..];
        bool wasOn = _isOn;
        Task lasting = cluster.CutOffAsync(alone, time);
        double seconds = await SwitchAsync(others);
        await SetAsync(others[0], Search, isOn: true);
        await cluster.DelayAsync(time / 2);
        await ExpectAsync(alone, wasOn, "although it is cut off");

        // This is the later write, so it must win.
        await SetAsync(alone, Beta, wasOn);
        await lasting;
        await ExpectAsync(others[0], _isOn, "during the cut");
        report($"cut of {time.TotalSeconds:0} s: a flag reached the greater side in {seconds:0.00} s");
        _isOn = wasOn;
    }

    public async Task RecoverAsync()
    {
        RecipeInstance alone = cluster.Running[0];
        long healed = Stopwatch.GetTimestamp();
        await WaitForFlagAsync(cluster.Running);
        await cluster.WaitUntilAsync(
            $"{alone.Name} to get the flag of the other side", limit => client.HasAsync(alone, Search, limit));
        report($"end of the cut: all had the flags of both sides after {Since(healed):0.00} s");
    }

    private static double Since(long start) => Stopwatch.GetElapsedTime(start).TotalSeconds;

    /// <summary>Changes the flag while an instance is down, so that its data folder has the wrong value.</summary>
    private async Task EndAndReturnAsync(string step, Func<RecipeInstance, Task> end)
    {
        RecipeInstance gone = cluster.Running[0];
        await end(gone);
        report($"{step}: a flag reached the others in {await SwitchAsync(cluster.Running):0.00} s");

        long start = Stopwatch.GetTimestamp();
        await ExpectAsync(await cluster.StartAsync(gone.Number), _isOn, "at its first request");
        report($"return: it had the flag at its first request, {Since(start):0.00} s after its start");
    }

    private async Task FreezeAsync()
    {
        RecipeInstance frozen = cluster.Running[0];
        frozen.Freeze();
        Task lasting = cluster.DelayAsync(s_freeze);
        report($"SIGSTOP: a flag reached the others in {await SwitchAsync(cluster.Running):0.00} s");
        await lasting;

        frozen.Continue();
        long start = Stopwatch.GetTimestamp();
        await WaitForFlagAsync(cluster.Running);
        report($"SIGCONT after {s_freeze.TotalSeconds:0} s: it had the flag after {Since(start):0.00} s");
    }

    private async Task KillAllAsync()
    {
        // Only a confirmed write has to survive, and only a flag that is on can be told from a lost one.
        _isOn = true;
        await cluster.WaitUntilAsync(
            "a write to be confirmed", limit => client.SetAsync(cluster.Running[0], Beta, _isOn, limit));

        long start = Stopwatch.GetTimestamp();
        await cluster.RestartAllAsync();
        await WaitForFlagAsync(cluster.Running);
        report($"kill -9 of all: all ran again and had the flag after {Since(start):0.00} s");
    }

    /// <summary>Inverts the flag through the first of some instances.</summary>
    /// <returns>The seconds until all of them showed it.</returns>
    private async Task<double> SwitchAsync(RecipeInstance[] instances)
    {
        _isOn = !_isOn;
        long start = Stopwatch.GetTimestamp();
        double seconds = 0;

        // The command waits for a confirmation, which can take longer than the flag.
        await Task.WhenAll(SetAsync(instances[0], Beta, _isOn), MeasureAsync());
        return seconds;

        async Task MeasureAsync()
        {
            await WaitForFlagAsync(instances);
            seconds = Since(start);
        }
    }

    private Task SetAsync(RecipeInstance instance, string flag, bool isOn) => cluster.WithinLimitAsync(
        $"{instance.Name} to set {flag}", limit => client.SetAsync(instance, flag, isOn, limit));

    private async Task WaitForFlagAsync(RecipeInstance[] instances)
    {
        foreach (RecipeInstance instance in instances)
        {
            await cluster.WaitUntilAsync(
                $"{instance.Name} to follow the flag",
                async limit => await client.ShowsNewAsync(instance, limit) == _isOn);
        }
    }

    private Task ExpectAsync(RecipeInstance instance, bool isOn, string when) =>
        cluster.WithinLimitAsync($"{instance.Name} to answer", async limit =>
        {
            if (await client.ShowsNewAsync(instance, limit) != isOn)
            {
                throw new RecipeFailedException($"{instance.Name} shows the {(isOn ? "old" : "new")} checkout {when}.");
            }
        });
}
