using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Campaign;

/// <summary>The application of the campaign, and what an observer knows of all its processes.</summary>
internal sealed class Shop(Referee referee, ShopSettings settings, Type[] workloads)
{
    private readonly Dictionary<Type, object> _shared = [];

    public Referee Referee => referee;

    public ShopSettings Settings => settings;

    public TimeSpan Now => referee.Cluster.Elapsed;

    public Ward Ward => field ??= new Ward(this);

    public Fleet Fleet => field ??= new Fleet(this);

    /// <summary>Gets the instances that are ready, and have been neither stopped nor killed.</summary>
    public List<ShopInstance> Ready { get; } = [];

    /// <summary>Gets or sets whether the instances get requests.</summary>
    public bool HasLoad { get; set; }

    /// <summary>Gets the addresses from which the database cannot be reached, once for each reason.</summary>
    public List<NodeAddress> WithoutDatabase { get; } = [];

    /// <summary>Gets or sets how long the next process waits between its <c>AddNodeGroups</c> and the start of its node.</summary>
    public TimeSpan NextWarmUp { get; set; }

    /// <summary>Gets or sets the node whose failure would hurt most, such as that of a job.</summary>
    public NodeId WorstVictim { get; set; }

    /// <summary>Returns what the workloads of all processes share, and creates it for the first.</summary>
    public T Share<T>(Func<T> create)
        where T : class => (T)(_shared.GetValueOrDefault(typeof(T)) ?? (_shared[typeof(T)] = create()));

    /// <summary>Returns a workload of each instance that is ready.</summary>
    public T[] FindReady<T>()
        where T : Workload => [.. Ready.SelectMany(static instance => instance.Workloads.OfType<T>())];

    /// <exception cref="DatabaseException">The node cannot reach the database.</exception>
    public void RequireDatabase(INode node)
    {
        if (WithoutDatabase.Contains(node.Address))
        {
            throw new DatabaseException();
        }
    }

    /// <summary>Adds what every node has, also one without the application.</summary>
    public void AddNode(IHostApplicationBuilder host, Action<NodeOptions> setPlace)
    {
        WarningLog warnings = new(referee);
        host.Logging.AddProvider(warnings);
        host.Services.AddSingleton(this).AddSingleton(referee).AddSingleton(warnings).AddNodeGroups(setPlace);
        if (settings.Ages)
        {
            host.Services.AddNodeGroups(AgeRule.Prepare);
        }
    }

    public void AddInstance(IHostApplicationBuilder host, Action<NodeOptions> setPlace)
    {
        TimeSpan warmUp = NextWarmUp;
        NextWarmUp = TimeSpan.Zero;
        host.Services.AddHostedService(services => new WarmUp(warmUp, services.GetRequiredService<TimeProvider>()));
        AddNode(host, setPlace);
        host.Services.AddNodeGroups(options =>
        {
            options.DataFolder = settings.HasDataFolder ? "/var/lib/shop" : null;
            options.MinimumMembers = settings.MinimumMembers;
        });
        foreach (Type workload in workloads)
        {
            host.Services.AddSingleton(workload).AddSingleton(services => (Workload)services.GetRequiredService(workload));
            workload.GetMethod("AddTo")?.Invoke(null, [host, this]);
        }

        host.Services.AddSingleton<ShopInstance>().AddHostedService(static services => services.GetRequiredService<ShopInstance>());
    }

    public async Task<IGroup> JoinAsync(INode node) => settings.Group is { } name
        ? await node.JoinAsync(name, new GroupOptions { Strategy = GossipStrategies.Parse(settings.Strategy) })
        : node.All;

    /// <summary>Stands for the work of a program between its registrations and <c>Run</c>.</summary>
    private sealed class WarmUp(TimeSpan time, TimeProvider clock) : BackgroundService, IHostedLifecycleService
    {
        public Task StartingAsync(CancellationToken cancellationToken) => Task.Delay(time, clock, cancellationToken);

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
