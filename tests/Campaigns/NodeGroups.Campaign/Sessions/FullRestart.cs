using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.Caching;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Stops all instances under load and starts them again, twice. The first time is orderly, and loses nothing. The second time,
/// instances are killed while they hand over, save or load. That may lose the entries, but no older write may return.
/// In half of the restarts, the store of the key ring starts late.</summary>
internal sealed class FullRestart(SessionRun run)
{
    private readonly Referee _referee = run.Referee;
    private readonly TestCluster _cluster = run.Referee.Cluster;

    public async Task RunAsync()
    {
        (run.IsRestartingAll, run.IsCut, run.HasOneVictim, run.Survivor, run.HasLoad) = (true, false, false, null, true);
        await RestartAllAsync(hasKills: false);

        run.Rule.LosableUntil = long.MaxValue;
        await RestartAllAsync(hasKills: true);
        run.Rule.LosableUntil = _referee.NextNumber();

        run.HasLoad = false;
        await (run.Full?.FillAgainAsync(_cluster.Hosts[0].Get<IDistributedCache>()) ?? Task.CompletedTask);

        // The requests end, and the pages get older than the next entries by more than a copy's travel.
        await _cluster.DelayAsync(TimeSpan.FromSeconds(3));
        run.IsRestartingAll = false;
    }

    private async Task RestartAllAsync(bool hasKills)
    {
        await _cluster.DelayAsync(_referee.Draw(0.5, 2));

        // Compose starts when all have stopped, and systemd each one when its predecessor has.
        bool waitsForAll = _referee.Random.Next(2) == 0;
        Task[] stops = [.. _cluster.Hosts.Select(host => StopAsync(host, hasKills && _referee.Random.Next(3) == 0))];
        Task outage = _referee.Random.Next(2) == 0 ? DelayKeyRingAsync(hasKills ? 30 : 18) : Task.CompletedTask;
        await Task.WhenAll(_cluster.Hosts.Select(async (host, index) =>
        {
            await (waitsForAll ? Task.WhenAll(stops) : stops[index]);
            await StartAsync(host, hasKills && _referee.Random.Next(3) == 0);
        }));
        await outage;
        await _cluster.DelayAsync(TimeSpan.FromSeconds(3));
        await Task.WhenAll(_cluster.Hosts.Select(host => run.Rule.ReadAllAsync(host.Name, host.Get<IDistributedCache>())));
    }

    /// <summary>An outage of more than 20 seconds loses the entries.</summary>
    private async Task DelayKeyRingAsync(double longestSeconds)
    {
        run.KeyRing!.IsDown = true;
        await _cluster.DelayAsync(_referee.Draw(0, _referee.Choose([4, longestSeconds])));
        run.KeyRing.IsDown = false;
    }

    private async Task StopAsync(TestHost host, bool isKilled)
    {
        await DelayBrieflyAsync();
        CacheStarter cache = host.Get<CacheStarter>();
        Task stopping = _cluster.StopAsync(host);
        if (isKilled)
        {
            // The cache closes just before it saves.
            await (_referee.Random.Next(2) == 0 ? _cluster.UntilAsync(() => !cache.Statistics.IsServing) : DelayBrieflyAsync());
            await KillAtAStepAsync(host, stopping);
        }

        await stopping;
    }

    private async Task StartAsync(TestHost host, bool isKilled)
    {
        await DelayBrieflyAsync();
        Task starting = _cluster.RestartAsync(host);
        if (isKilled)
        {
            await host.Node.WhenStartedAsync();
            if (await KillAtAStepAsync(host, starting))
            {
                await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                starting = _cluster.RestartAsync(host);
            }
        }

        await starting;
    }

    /// <summary>Each use of the disk or the key ring takes a millisecond.</summary>
    /// <returns>False if the steps were over before.</returns>
    private async Task<bool> KillAtAStepAsync(TestHost host, Task steps)
    {
        await _cluster.DelayAsync(_referee.Draw(0, _referee.Choose([0.008, 0.025])));
        bool isRunning = !steps.IsCompleted;
        if (isRunning)
        {
            _cluster.Kill(host);
        }

        return isRunning;
    }

    private Task DelayBrieflyAsync() => _cluster.DelayAsync(_referee.Draw(0, _referee.Choose([0.002, 0.05, 1])));
}
