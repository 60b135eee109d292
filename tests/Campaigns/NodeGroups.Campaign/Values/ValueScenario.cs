using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Writes shared values under random faults, with clocks that are up to a year wrong, and with data folders on
/// none, some or all of the hosts. After each round, all must agree and have lost nothing that was promised.</summary>
internal static class ValueScenario
{
    /// <summary>One in so many seeds tries an outdated folder, which takes as long as the rest of the run.</summary>
    private const int OutdatedFolderPeriod = 25;

    public static async Task RunAsync(TestCluster cluster, FaultPlan plan)
    {
        Referee referee = new(cluster, plan.WorkPace);
        ValueRun run = new(referee);
        RandomFaults faults = new(referee);
        cluster.TimeLimit = plan.Duration + TimeSpan.FromHours(1);
        cluster.CutsEndConnections = true;
        cluster.Always(referee.AllRulesHold);

        bool triesOutdatedFolder = cluster.Seed % OutdatedFolderPeriod == OutdatedFolderPeriod - 1;
        int hosts = triesOutdatedFolder ? 3 : referee.Random.Next(3, 7);
        int folders = triesOutdatedFolder ? hosts : referee.Choose([0, 1, 2, hosts]);
        cluster.Log($"{hosts} hosts, {folders} with a data folder");
        for (int i = 0; i < hosts; i++)
        {
            await StartAsync(referee, run, $"h{i + 1}", hasFolder: i < folders);
        }

        ValueTrials trials = new(referee, run, hasFolders: folders > 0);
        while (cluster.Elapsed < plan.Duration)
        {
            run.IsWriting = true;
            for (TimeSpan end = cluster.Elapsed + plan.Round; cluster.Elapsed < end;)
            {
                await cluster.DelayAsync(referee.Draw(0, 2 * plan.FaultPace.TotalSeconds));
                faults.CauseOne();
            }

            run.IsWriting = false;
            await faults.HealAsync();
            await run.CheckAgreementAsync();
            await trials.RunOneAsync();
            await run.CheckAgreementAsync();
        }

        if (triesOutdatedFolder)
        {
            await trials.ReturnWithOutdatedFolderAsync();
            await run.CheckAgreementAsync();
        }
    }

    private static async Task StartAsync(Referee referee, ValueRun run, string name, bool hasFolder)
    {
        TestHost started = await referee.Cluster.StartAsync(name, host =>
        {
            host.Logging.AddProvider(new WarningLog(referee));
            host.Services.AddSingleton(referee).AddSingleton(run).AddHostedService<ValueWorkload>();
            host.Services.AddNodeGroups(options => options.DataFolder = hasFolder ? "/var/lib/campaign" : null);
        });
        if (referee.Random.Next(3) == 0)
        {
            started.ClockOffset = TimeSpan.FromDays(referee.Random.Next(-365, 366));
        }
    }
}
