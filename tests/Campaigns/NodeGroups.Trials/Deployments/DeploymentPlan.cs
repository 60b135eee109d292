using static NodeGroups.Trials.DeploymentFault;

namespace NodeGroups.Trials;

/// <summary>The kinds of deployments, each of which starts where the one before has ended.</summary>
internal sealed class DeploymentPlan(DeploymentPlatform platform, CancellationToken end)
{
    private static readonly int[] s_blue = [0, 1, 2];
    private static readonly int[] s_green = [3, 4, 5];

    /// <summary>Gets the running process that ran the job last. Faults hit this one, where they do most harm.</summary>
    private RecipeInstance Worker => platform.Instances.Where(one => one.IsRunning)
        .MaxBy(one => new InstanceJournal(one)["worked"].LastOrDefault()?.At ?? default)!;

    public async Task RunAsync(int count, TextWriter progress)
    {
        (string Name, Func<Task> RunAsync)[] kinds =
        [
            ("rolling", RollAsync),
            ("short jobs", RunJobsAsync),
            ("rolling with surge", SurgeAsync),
            ("blue to green", () => SwitchAsync(s_blue, s_green)),
            ("green to blue", () => SwitchAsync(s_green, s_blue)),
            ("scaling down to one", () => platform.StopAsync(0, 1)),
            ("scaling up", () => platform.StartAsync(0, 1)),
            ("slow instance", ThrottleAsync),
            ("sick instance", SickenAsync),
            ("crash loop", CrashAsync),
        ];
        await platform.StartAsync(s_blue);
        await RestAsync();
        for (int i = 0; i < count; i++)
        {
            progress.WriteLine($"{DateTimeOffset.UtcNow:HH:mm:ss} deployment {i + 1}: {kinds[i % kinds.Length].Name}");
            await kinds[i % kinds.Length].RunAsync();
            await RestAsync();
        }

        await platform.StopAsync([.. platform.Instances.Where(one => one.IsRunning).Select(one => one.Number)]);
    }

    /// <summary>Lets the processes run for so long that they must have all that was sent in the deployment.</summary>
    private Task RestAsync() => Task.Delay(DeploymentRules.DeliveryTime, end);

    private async Task RollAsync()
    {
        foreach (int place in s_blue)
        {
            await platform.StopAsync(place);
            await platform.StartAsync(place);
        }
    }

    private async Task SurgeAsync()
    {
        await platform.StartAsync(3);
        await RollAsync();
        await platform.StopAsync(3);
    }

    private async Task SwitchAsync(int[] from, int[] to)
    {
        await platform.StartAsync(to);
        await platform.StopAsync(from);
    }

    private async Task RunJobsAsync()
    {
        for (int i = 0; i < 2; i++)
        {
            await Task.WhenAll(platform.RunJobAsync(3), platform.RunJobAsync(4));
        }
    }

    private Task ThrottleAsync() =>
        RecordAsync(Cause.Slow, () => Worker.ThrottleAsync(until: Task.Delay(TimeSpan.FromSeconds(10), end)));

    private Task SickenAsync() => RecordAsync(Cause.Sick, async () =>
    {
        RecipeInstance sick = Worker;
        string mark = Path.Combine(platform.Database, $"{sick.Name}.sick");
        await File.WriteAllTextAsync(mark, "", end);
        DateTimeOffset limit = DateTimeOffset.UtcNow + DeploymentRules.JobPauseIfSick;
        while (Worker == sick && DateTimeOffset.UtcNow < limit)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), end);
        }

        File.Delete(mark);
    });

    private Task CrashAsync() => RecordAsync(Cause.Killed, async () =>
    {
        int place = Worker.Number;
        for (int i = 0; i < 4; i++)
        {
            await platform[place].KillAsync();
            await platform.StartAsync(place);
            await Task.Delay(TimeSpan.FromSeconds(1), end);
        }
    });

    private async Task RecordAsync(Cause cause, Func<Task> fault)
    {
        DateTimeOffset from = DateTimeOffset.UtcNow;
        await fault();
        platform.Faults.Add(new DeploymentFault(cause, from, DateTimeOffset.UtcNow));
    }
}
