using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>Starts instances with one cron job, and records the runs on all of them.</summary>
internal sealed class CronApplication(TestCluster cluster)
{
    /// <summary>The date on which a test cluster starts.</summary>
    public static readonly DateTimeOffset Start = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public string Expression { get; set; } = "* * * * *";

    public TimeZoneInfo Zone { get; set; } = TimeZoneInfo.Utc;

    public OwnerOptions? Options { get; set; }

    public string? DataFolder { get; set; }

    public bool HasSeedsFolder { get; init; }

    public TimeSpan ShutdownTimeout { get; set; } = Seconds(30);

    /// <summary>Gets or sets what a run does, with its instance's clock. By default, it takes 20 seconds.</summary>
    public Func<TimeProvider, DateTimeOffset, CancellationToken, Task> Work { get; set; } =
        static (clock, _, stop) => Task.Delay(Seconds(20), clock, stop);

    public List<CronRun> Runs { get; } = [];

    /// <summary>Gets the minutes since <see cref="Start"/> at which the completed runs were due.</summary>
    public double[] Completed => [.. Runs.Where(static run => run.IsCompleted).Select(static run => run.Minute)];

    /// <summary>Gets the instance of the latest run.</summary>
    public TestHost Owner => cluster.Hosts.Single(host => host.Name == Runs[^1].Instance);

    public TestHost[] Running => [.. cluster.Hosts.Where(static host => host.IsRunning)];

    public async Task AddAsync(int count = 1)
    {
        for (int i = 0; i < count; i++)
        {
            (string expression, TimeZoneInfo zone) = (Expression, Zone);
            await cluster.StartAsync($"w{cluster.Hosts.Count}", host =>
            {
                host.Services.AddScoped<Job>().AddNodeGroups(options =>
                {
                    options.DataFolder = DataFolder;
                    options.SeedsFolder = HasSeedsFolder ? "seeds" : null;
                });
                host.Services.Configure<HostOptions>(options => options.ShutdownTimeout = ShutdownTimeout);
                host.Services.AddNodeGroupsCronJob<Job>("report", expression, zone, RunAsync, Options);
            }, new TestHostSetup { KeepsSeeds = HasSeedsFolder });
        }
    }

    public async Task DeployAsync(double pauseSeconds = 0)
    {
        foreach (TestHost old in Running)
        {
            await AddAsync();
            await cluster.StopAsync(old);
            await cluster.DelayAsync(Seconds(pauseSeconds));
        }
    }

    /// <summary>Waits until a number of seconds since the start of the cluster.</summary>
    public Task UntilSecondAsync(double second) => cluster.DelayAsync(Seconds(second) - cluster.Elapsed);

    private async Task RunAsync(Job job, DateTimeOffset due, CancellationToken stop)
    {
        CronRun run = new(due, job.Node.Name, cluster.Elapsed, job);
        Runs.Add(run);
        try
        {
            await Work(job.Clock, due, stop);
            run.IsCompleted = !stop.IsCancellationRequested;
        }
        finally
        {
            run.Ended = cluster.Elapsed;
        }
    }

    /// <summary>The scoped service of a run.</summary>
    internal sealed class Job(INode node, TimeProvider clock) : IDisposable
    {
        public INode Node => node;

        public TimeProvider Clock => clock;

        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }
}

internal sealed record CronRun(DateTimeOffset Due, string Instance, TimeSpan Started, CronApplication.Job Job)
{
    public double Minute => (Due - CronApplication.Start).TotalMinutes;

    public TimeSpan? Ended { get; set; }

    public bool IsCompleted { get; set; }
}
