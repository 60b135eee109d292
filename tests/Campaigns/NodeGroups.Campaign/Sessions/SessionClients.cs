using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Hosting;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>The concurrent requests of one instance.</summary>
internal sealed class SessionClients(SessionRun run, INode node, TimeProvider clock, IDistributedCache cache) : BackgroundService
{
    private const int PagesInRequest = 4;

    private static readonly TimeSpan s_writeLimit = TimeSpan.FromSeconds(3);

    /// <summary>The time after its own pause in which an instance may still be catching up.</summary>
    private static readonly TimeSpan s_recovery = TimeSpan.FromSeconds(10);

    private readonly Referee _referee = run.Referee;

    private TimeSpan Now => _referee.Cluster.Elapsed;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        RepeatAsync(WriteAsync, stoppingToken),
        RepeatAsync(WriteAsync, stoppingToken),
        RepeatAsync(ReadAsync, stoppingToken),
        run.Full is { } full ? RepeatAsync(() => CrawlAsync(full), stoppingToken) : Task.CompletedTask);

    private async Task RepeatAsync(Func<Task> request, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            TimeSpan start = Now;
            try
            {
                await (run.HasLoad ? request() : Task.CompletedTask);
            }
            catch (TimeoutException) when (run.IsCut || (!run.HasOneVictim && _referee.WasPausedSince(node.Name, start - s_recovery)))
            {
                // An instance that wakes can meet several silent ones in a row.
            }
            catch (Exception exception)
            {
                _referee.Report($"A request of {node.Name} has failed: {exception}");
            }

            // All instances act at multiples of the same time, so that their writes often compete.
            long step = TimeSpan.TicksPerSecond / 10;
            TimeSpan pause = new((step * _referee.Random.Next(1, 8)) - (Now.Ticks % step) + TimeSpan.TicksPerMillisecond);
            await Task.Delay(pause, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WriteAsync()
    {
        TimeSpan start = Now;
        string key = _referee.Choose(SessionRule.Keys);
        await run.Rule.WriteAsync(cache, key);
        if (Now - start > s_writeLimit && run is { HasOneVictim: true, IsCut: false } && !_referee.WasPausedSince(node.Name, start))
        {
            _referee.Report($"A write of {node.Name} has waited {Now - start} for one failed instance.");
        }

        // The moment of a confirmation is the worst one for the readers of the other instances.
        foreach (TestHost host in _referee.Cluster.Hosts)
        {
            if (!run.IsCut && host.IsRunning && !_referee.WasPausedSince(host.Name, Now))
            {
                _ = run.Rule.ReadAsync(host.Name, host.Get<IDistributedCache>(), key);
            }
        }
    }

    private async Task ReadAsync()
    {
        await (run.IsCut ? Task.CompletedTask : run.Rule.ReadAllAsync(node.Name, cache));
        if (run.IsRestartingAll)
        {
            return;
        }

        await cache.GetAsync(SessionRun.Ticket);
        if (run.Survivor?.Name == node.Name)
        {
            await cache.RefreshAsync(SessionRun.Busy);
            run.Full?.OnSurvivorReads();
        }

        if (run.Full is { } full)
        {
            await full.ReadAsync(node.Name, cache, run.IsCut);
        }
    }

    private async Task CrawlAsync(FullCacheRules full)
    {
        for (int i = 0; i < PagesInRequest && full is { IsCrawling: true, HasRoomForPage: true } && run.Survivor?.Name == node.Name; i++)
        {
            await full.CrawlAsync(cache);
        }
    }
}
