using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Caching;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>The distributed cache with concurrent clients, while up to all but one of its instances freeze, die or
/// restart. Some rounds also have cuts, and half of the seeds a full cache. Most also have a <see cref="FullRestart"/>.</summary>
internal sealed class SessionScenario(TestCluster cluster, Referee referee, SessionRun run)
{
    private const int StepsInRound = 3;

    private static readonly TimeSpan s_catchingUp = TimeSpan.FromSeconds(15);
    private static readonly DistributedCacheEntryOptions s_sliding = new() { SlidingExpiration = TimeSpan.FromSeconds(8) };

    private readonly MembershipPreset _preset = (MembershipPreset)(cluster.Seed % 3);

    private enum MembershipPreset
    {
        Local,
        Lan,
        Wan,
    }

    /// <summary>Gets the time in which an instance that has paused stops being slow: 15 probe intervals, after the
    /// seconds in which it still says so itself.</summary>
    private TimeSpan Probation => TimeSpan.FromSeconds(_preset == MembershipPreset.Wan ? 90 : 25);

    /// <summary>Gets whether an instance can lack what another has, and so not tell it of a removal.</summary>
    private bool IsCutWhileFull => run is { IsCut: true, Full: not null };

    public static Task RunAsync(TestCluster cluster, FaultPlan plan)
    {
        Referee referee = new(cluster, plan.WorkPace);
        return new SessionScenario(cluster, referee, new SessionRun(referee)).RunAsync(plan);
    }

    private static IDistributedCache CacheOf(TestHost host) => host.Get<IDistributedCache>();

    private static bool IsServing(TestHost host) => host.Get<CacheStarter>().Statistics.IsServing;

    private static bool IsLeftBehind(TestHost host) => host.Get<CacheStarter>().Diagnostics.IsLeftBehind;

    private async Task RunAsync(FaultPlan plan)
    {
        cluster.TimeLimit = plan.Duration + TimeSpan.FromHours(2);
        cluster.CutsEndConnections = true;
        cluster.Latency = TimeSpan.FromMilliseconds(_preset == MembershipPreset.Wan ? 20 : 0.5);
        cluster.Always(referee.AllRulesHold);
        for (int i = plan.Hosts ?? referee.Choose([2, 3, 3, 3, 4, 5]); i > 0; i--)
        {
            await StartAsync($"web{i}");
        }

        if (run.Full is not null)
        {
            await run.Full.FillAsync(CacheOf(cluster.Hosts[0]));
        }

        while (cluster.Elapsed < plan.Duration)
        {
            await RunRoundAsync();
            await CheckAtRestAsync();
            if (run.KeyRing is not null)
            {
                await new FullRestart(run).RunAsync();
            }
        }

        if (run.Full is not null)
        {
            await run.Full.DeployAsync(StartAsync);
        }

        await CheckMemoryAsync();
    }

    private async Task StartAsync(string name)
    {
        long limit = run.Full is null ? 128 << 20 : referee.Choose([FullCacheRules.SmallLimit, FullCacheRules.LargeLimit]);
        (await cluster.StartAsync(name, host => AddInstance(host, limit))).ClockOffset = referee.Draw(-0.5, 0.5);
    }

    private void AddInstance(IHostApplicationBuilder host, long bytesLimit)
    {
        NodeOptions preset = _preset switch
        {
            MembershipPreset.Local => NodeOptions.Local(),
            MembershipPreset.Lan => NodeOptions.Lan(),
            _ => NodeOptions.Wan(),
        };
        host.Services.AddNodeGroups(options =>
            (options.Membership, options.Gossip, options.Transport) = (preset.Membership, preset.Gossip, preset.Transport));
        host.Services.AddNodeGroupsDistributedCache(cache => cache.BytesLimit = bytesLimit)
            .AddSingleton(run).AddHostedService<SessionClients>();
        if (run.KeyRing is { } keys)
        {
            host.Services.AddSingleton<IDataProtectionProvider>(keys)
                .AddNodeGroupsDistributedCache(static cache => cache.KeepOnDiskFor = TimeSpan.FromMinutes(15));
        }
    }

    private async Task RunRoundAsync()
    {
        run.IsCut = referee.Random.Next(4) == 0;
        run.HasOneVictim = referee.Random.Next(3) == 0;
        foreach (string key in (string[])[SessionRun.Ticket, SessionRun.Busy, SessionRun.Idle])
        {
            await CacheOf(referee.Choose(cluster.Hosts)).SetAsync(key, [1], s_sliding);
        }

        if (run.Full is not null)
        {
            await run.Full.StartRoundAsync(CacheOf(referee.Choose(cluster.Hosts)));
        }

        run.HasLoad = true;
        for (int step = 1; step <= StepsInRound; step++)
        {
            TestHost[] hosts = [.. cluster.Hosts];
            referee.Random.Shuffle(hosts);
            run.Survivor = hosts[0];
            await CacheOf(hosts[0]).GetAsync(SessionRun.Busy);
            bool isLast = step == StepsInRound;
            await (run.Full?.RunStepAsync(hosts[0], run.IsCut, () => RunStepAsync(hosts, isLast)) ?? RunStepAsync(hosts, isLast));
            await cluster.UntilAsync(() => hosts.All(IsServing), Probation);
        }

        if (run is { Full: not null, IsCut: false })
        {
            await run.Full.EndRoundAsync();
        }

        run.HasLoad = false;
        if (!run.IsCut)
        {
            await RequireAsync(SessionRun.Busy, isPresent: true, "it was read all the time");
        }
    }

    /// <summary>Lets some hosts fail, but not the first.</summary>
    private async Task RunStepAsync(TestHost[] hosts, bool removesTicket)
    {
        int victims = run.HasOneVictim ? 1 : referee.Random.Next(1, hosts.Length);
        Task removed = removesTicket ? RemoveTicketAsync(hosts[0]) : Task.CompletedTask;
        await Task.WhenAll([removed, .. hosts[1..(victims + 1)].Select(FailAsync)]);

        // The next survivor has to be serving, and a write must not meet two single victims.
        await cluster.DelayAsync(run.HasOneVictim ? TimeSpan.FromSeconds(3) : referee.Draw(0.001, 1));
        await cluster.UntilAsync(() => hosts.All(static host => IsServing(host) || IsLeftBehind(host)), s_catchingUp);
        run.Full?.IsCrawling = false;
    }

    private async Task RemoveTicketAsync(TestHost host)
    {
        await cluster.DelayAsync(referee.Draw(0, 6));
        await CacheOf(host).RemoveAsync(SessionRun.Ticket);
    }

    private async Task FailAsync(TestHost victim)
    {
        await cluster.DelayAsync(referee.Draw(0, 3));
        TimeSpan duration = referee.Draw(0.001, referee.Choose([0.1, 3, 3, 15]));
        switch (referee.Random.Next(run.IsCut ? 10 : 6))
        {
            case 0:
                cluster.Kill(victim);
                break;
            case 1:
                cluster.Crash(victim);
                break;
            case 2:
                await cluster.StopAsync(victim);
                break;
            case < 6:
                referee.OnPaused(victim.Name, duration);
                cluster.Pause(victim, duration);
                break;
            case 6:
                cluster.CutOneWay(run.Survivor!, victim);
                break;
            case 7:
                cluster.Cut(run.Survivor!, victim);
                break;
            default:
                cluster.Cut([victim], [.. cluster.Hosts.Where(host => host != victim)]);
                break;
        }

        await cluster.DelayAsync(duration);
        if (run.IsCut)
        {
            cluster.Heal();
        }

        await (victim.IsRunning ? Task.CompletedTask : cluster.RestartAsync(victim));
    }

    private async Task CheckAtRestAsync()
    {
        // These reads would keep a ticket that has come back.
        for (int second = 0; second < 30; second += 2)
        {
            await Task.WhenAll(cluster.Hosts.Select(static host => CacheOf(host).RefreshAsync(SessionRun.Ticket)));
            await cluster.DelayAsync(TimeSpan.FromSeconds(2));
        }

        if (run.IsCut)
        {
            run.Rule.Excuse();
        }

        long?[][] copies = await Task.WhenAll(cluster.Hosts.Select(host => run.Rule.ReadAllAsync(host.Name, CacheOf(host))));
        IEnumerable<long?> VersionsOf(int key) => copies.Select(copy => copy[key]).Where(one => one is not null || !IsCutWhileFull);
        if (Enumerable.Range(0, SessionRule.Keys.Length).Any(key => VersionsOf(key).Distinct().Count() > 1))
        {
            referee.Report($"The copies differ at rest: {string.Join(" | ", copies.Select(static copy => string.Join(',', copy)))}");
        }

        if (!IsCutWhileFull)
        {
            await RequireAsync(SessionRun.Ticket, isPresent: false, "it was removed");
        }

        await RequireAsync(SessionRun.Idle, isPresent: false, "it was not read");
    }

    private async Task RequireAsync(string key, bool isPresent, string reason)
    {
        foreach (TestHost host in cluster.Hosts)
        {
            if (await CacheOf(host).GetAsync(key) is not null != isPresent)
            {
                referee.Report($"{host} {(isPresent ? "lacks" : "has")} the entry {key}, although {reason}.");
            }
        }
    }

    /// <summary>Most seeds spend the hour with one instance, because the pulls would take most of the run.</summary>
    private async Task CheckMemoryAsync()
    {
        TestHost[] hosts = [.. cluster.Hosts.Where(static host => host.IsRunning)];
        int staying = cluster.Seed % 25 == 0 ? 2 : 1;
        await Task.WhenAll(SessionRule.Keys.Select(key => CacheOf(hosts[^1]).SetAsync(key, new byte[100], s_sliding)));
        await Task.WhenAll(hosts.Skip(staying).Select(cluster.StopAsync));
        await Task.WhenAll(hosts.Take(staying).Select(static host => host.Get<SessionClients>().StopAsync(default)));
        await cluster.DelayAsync(TimeSpan.FromMinutes(61));
        foreach (CacheStatistics left in hosts.Take(staying).Select(static host => host.Get<CacheStarter>().Statistics))
        {
            if (left.Bytes != 0 || left.Writers > staying)
            {
                referee.Report($"An hour after all has expired, an instance still has {left}.");
            }
        }
    }
}
