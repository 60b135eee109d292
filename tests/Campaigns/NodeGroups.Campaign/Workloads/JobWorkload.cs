using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Runs a job on one instance. It has two workers only after a fault, and completes although one instance cannot run
/// it.</summary>
internal sealed class JobWorkload(IServiceProvider services) : Workload(services)
{
    private JobRecord Record => Shop.Share(static () => new JobRecord());

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddHostedServiceOnOne<Job>("report");

    public override void OnKilled(NodeId killed) => Record.Workers.RemoveAll(worker => worker.Id == killed);

    public override Task AwaitProgressAsync(string trouble)
    {
        int before = Record.Completed;
        return Referee.Cluster.UntilAsync(
            () => Record.Completed > before, TimeSpan.FromMinutes(3), $"the job completes, although {trouble}");
    }

    /// <remarks>The job may be moving just now, or pausing after it has failed. A process whose time to stop was over has
    /// ended before its job could sign off.</remarks>
    public override Task CheckAllAsync() => Referee.Cluster.UntilAsync(
        () => Record.Workers.Count(worker => Shop.Ready.Exists(running => running.Node == worker)) == 1, TimeSpan.FromMinutes(1));

    private sealed class JobRecord
    {
        public List<INode> Workers { get; } = [];

        public int Completed { get; set; }
    }

    /// <summary>It heeds its token, and completes only if it is left alone for a while.</summary>
    private sealed class Job(Shop shop, INode node, TimeProvider clock, JobWorkload workload) : BackgroundService
    {
        private const int SecondsToComplete = 40;

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            JobRecord record = workload.Record;
            record.Workers.Add(node);
            shop.WorstVictim = node.Id;
            try
            {
                for (int second = 1; ; second++)
                {
                    if (record.Workers.Count(one => !shop.Ward.IsSick(one.Id)) > 1 && !shop.Ward.HadFaultSince(shop.Now))
                    {
                        IEnumerable<string> names = record.Workers.Select(static one => one.Name);
                        workload.Report($"The job runs on {string.Join(" and ", names)}, without a fault.");
                    }

                    await Task.Delay(TimeSpan.FromSeconds(1), clock, stoppingToken);
                    shop.RequireDatabase(node);
                    record.Completed += second % SecondsToComplete == 0 ? 1 : 0;
                }
            }
            finally
            {
                await Task.Delay(shop.Referee.Draw(0, 3), clock, CancellationToken.None);
                record.Workers.Remove(node);
            }
        }
    }
}
