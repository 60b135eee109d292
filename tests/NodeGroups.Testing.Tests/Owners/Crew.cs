using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Owners;

namespace NodeGroups.Testing.Tests;

/// <summary>Hosts that divide keys among them, and the record of who works on which.</summary>
internal sealed class Crew(TestCluster cluster)
{
    public const string Group = "workers";

    public static readonly string[] Keys = [.. Enumerable.Range(0, 40).Select(i => $"key-{i}")];

    private readonly List<(INode Node, string Key)> _working = [];
    private readonly HashSet<INode> _dead = [];

    /// <summary>Gets or sets how long work continues after its cancellation.</summary>
    public TimeSpan StopTime { get; set; }

    public OwnerOptions Options { get; init; } = new();

    public IEnumerable<(INode Node, string Key)> Working => _working.Where(work => !_dead.Contains(work.Node));

    public bool HasOverlap => Working.CountBy(work => work.Key).Any(workers => workers.Value > 1);

    public bool HasOneForEach => Working.Count() == Keys.Length && !HasOverlap;

    /// <summary>Gets whether each key has one worker, which is its owner.</summary>
    public bool IsSettled => HasOneForEach
        && Working.All(work => work.Node.Groups.Get(Group).FindOwner(work.Key)?.Id == work.Node.Id);

    public string[] KeysOf(TestHost host) =>
        [.. Working.Where(work => work.Node == host.Node).Select(work => work.Key).Order(StringComparer.Ordinal)];

    public Task<TestHost> StartAsync(string name) => cluster.StartAsync(name, Add);

    public void Add(IHostApplicationBuilder host) =>
        host.Services.AddHostedService(services => new Worker(this, services));

    public async Task<TestHost[]> StartManyAsync(int count)
    {
        for (int i = 1; i <= count; i++)
        {
            await StartAsync($"w{i}");
        }

        await cluster.UntilAsync(() => IsSettled);
        return [.. cluster.Hosts];
    }

    public Task RunAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        INode node = services.GetRequiredService<INode>();
        TimeProvider clock = services.GetRequiredService<TimeProvider>();
        return node.RunOwnedAsync(Group, Keys, WorkAsync, Options, cancellationToken);

        async Task WorkAsync(string key, CancellationToken stop)
        {
            _working.Add((node, key));
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(StopTime, clock, CancellationToken.None);
            _working.Remove((node, key));
        }
    }

    public void Kill(TestHost host)
    {
        _dead.Add(host.Node);
        cluster.Kill(host);
    }

    public void Crash(TestHost host)
    {
        _dead.Add(host.Node);
        cluster.Crash(host);
    }

    private sealed class Worker(Crew crew, IServiceProvider services) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => crew.RunAsync(services, stoppingToken);
    }
}
