using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>What goes wrong with one instance or one link on an ordinary day. Each needs two instances.</summary>
internal sealed class Incidents(Shop shop, Fleet fleet, Rollouts rollouts)
{
    /// <summary>The time in which the job must complete once, although an instance cannot run it.</summary>
    private static readonly TimeSpan s_jobLimit = TimeSpan.FromMinutes(3);

    private readonly Referee _referee = shop.Referee;
    private readonly TestCluster _cluster = shop.Referee.Cluster;

    public Task RunOneAsync()
    {
        (string name, Func<TestHost, Task> run) = _referee.Choose<(string, Func<TestHost, Task>)>(
        [
            ("a crash loop", CrashLoopAsync),
            ("no database", LoseDatabaseAsync),
            ("a slow machine", SlowDownAsync),
            ("a pause", PauseAsync),
            ("a broken link", BreakLinkAsync),
        ]);

        // The job's instance is the worst one to hit.
        TestHost? worker = fleet.Instances.Find(host => shop.Workers.Contains(host.Get<ShopInstance>()));
        TestHost victim = worker is not null && _referee.Random.Next(2) == 0
            ? worker
            : _referee.Choose(fleet.Instances);
        _cluster.Log($"== {victim} has {name}");
        return run(victim);
    }

    private async Task CrashLoopAsync(TestHost victim)
    {
        Task completed = RequireJobAsync($"{victim} is in a crash loop");
        while (!completed.IsCompleted)
        {
            fleet.Kill(victim);
            await _cluster.DelayAsync(_referee.Draw(0, 25));
            await fleet.RestartAsync(victim);
            await _cluster.DelayAsync(_referee.Draw(0, 5));
        }

        await completed;
    }

    private async Task LoseDatabaseAsync(TestHost victim)
    {
        shop.SickAddress = victim.Address;
        await RequireJobAsync($"{victim} has no database");
        shop.SickAddress = default;
    }

    private async Task SlowDownAsync(TestHost victim)
    {
        victim.Lag = _referee.Draw(0, 0.15);
        victim.UploadLimit = _referee.Random.Next(2_000_000, 10_000_000);
        await _cluster.DelayAsync(_referee.Draw(5, 30));
        await rollouts.RunOneAsync();
        victim.Lag = TimeSpan.Zero;
        victim.UploadLimit = null;
    }

    private Task PauseAsync(TestHost victim)
    {
        TimeSpan duration = _referee.Draw(0.5, 30);
        shop.OnFault(duration);
        _cluster.Pause(victim, duration);
        return _cluster.DelayAsync(duration);
    }

    private async Task BreakLinkAsync(TestHost victim)
    {
        TimeSpan duration = _referee.Draw(5, 130);
        TimeSpan loaded = duration * _referee.Choose([0.2, 1]);
        shop.OnCut(duration);
        _cluster.Cut(victim, _referee.Choose(fleet.Instances.FindAll(host => host != victim)));
        await _cluster.DelayAsync(loaded);

        // A loss must also be noticed if no later message reveals it.
        shop.HasLoad = false;
        await _cluster.DelayAsync(duration - loaded);
        _cluster.Heal();
    }

    private Task RequireJobAsync(string incident)
    {
        int before = shop.CompletedJobs;
        return _cluster.UntilAsync(
            () => shop.CompletedJobs > before, s_jobLimit, $"the job completes, although {incident}");
    }
}
