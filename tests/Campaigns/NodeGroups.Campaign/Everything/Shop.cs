using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Caching;

namespace NodeGroups.Campaign;

/// <summary>The application of the campaign, and what an observer knows of all its processes.</summary>
internal sealed class Shop(Referee referee, ShopSettings settings, int valueKeys)
{
    /// <summary>The time after a cut or a pause in which the cluster may still be divided.</summary>
    private static readonly TimeSpan s_recovery = TimeSpan.FromSeconds(20);

    /// <summary>The time after a fault in which each message must arrive or be reported, and a second more.</summary>
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(21);

    private Ward? _ward;
    private TimeSpan _faultEnd = TimeSpan.MinValue;
    private TimeSpan _cutEnd = TimeSpan.MinValue;

    public Referee Referee => referee;

    public ShopSettings Settings => settings;

    public TimeSpan Now => referee.Cluster.Elapsed;

    /// <summary>Gets the instances that are ready, and have been neither stopped nor killed.</summary>
    public List<ShopInstance> Ready { get; } = [];

    public ValueRule Values { get; } = new(referee, valueKeys);

    public SessionRule Sessions { get; } = new(referee);

    public Ward Ward => _ward ??= new Ward(this);

    /// <summary>Gets what adds further services to each instance. They start last, and stop first.</summary>
    public Action<IServiceCollection>? AddFurther { get; init; }

    /// <summary>Gets whether the instances have the distributed cache.</summary>
    public bool HasSessions { get; init; }

    /// <summary>Gets the current version of each row that the instances cache.</summary>
    public Dictionary<string, long> Database { get; } = [];

    /// <summary>Gets or sets whether the instances get requests.</summary>
    public bool HasLoad { get; set; }

    /// <summary>Gets or sets the address from which the database cannot be reached.</summary>
    public NodeAddress SickAddress { get; set; }

    /// <summary>Gets the instances on which the job runs.</summary>
    public List<ShopInstance> Workers { get; } = [];

    public int CompletedJobs { get; set; }

    /// <summary>Records a cut or a pause that starts now.</summary>
    public void OnFault(TimeSpan duration) => _faultEnd = Now + duration + s_recovery;

    public void OnCut(TimeSpan duration)
    {
        OnFault(duration);
        _cutEnd = _faultEnd;
    }

    public bool HadCutSince(TimeSpan time) => _cutEnd >= time;

    public bool HadFaultSince(TimeSpan time) => _faultEnd >= time;

    /// <summary>Adds what every node has, also one without the application.</summary>
    public void AddNode(IHostApplicationBuilder host, Action<NodeOptions> setSeeds)
    {
        WarningLog warnings = new();
        host.Logging.AddProvider(warnings);
        host.Services.AddSingleton(this).AddSingleton(referee).AddSingleton(warnings).AddNodeGroups(setSeeds);
        if (AgeRule.AppliesTo(referee.Cluster.Seed))
        {
            host.Services.AddNodeGroups(AgeRule.Prepare);
        }
    }

    public void AddInstance(IHostApplicationBuilder host)
    {
        host.Services.AddNodeGroups(options =>
        {
            options.DataFolder = settings.HasDataFolder ? "/var/lib/shop" : null;
            options.MinimumMembers = settings.MinimumMembers;
        });
        host.Services.AddSignalR().AddNodeGroups();
        if (HasSessions)
        {
            host.Services.AddNodeGroupsDistributedCache();
        }

        if (settings.HasFusionCache)
        {
            CheckedFusionCache.AddTo(host.Services, new NodeGroupsBackplaneOptions());
        }
        else
        {
            CheckedHybridCache.AddTo(host.Services);
        }

        host.Services.AddSingleton<ShopMessages>().AddSingleton<ShopChannel>().AddSingleton<ShopHub>();
        host.Services.AddSingleton<ShopCache>().AddSingleton<ShopSessions>().AddSingleton<ShopInstance>();
        host.Services.AddHostedService(static services => services.GetRequiredService<ShopInstance>());
        host.Services.AddHostedServiceOnOne<ShopJob>("report");
        AddFurther?.Invoke(host.Services);
    }

    /// <summary>Ends the requests, waits, and checks all rules.</summary>
    public async Task CheckAtRestAsync()
    {
        HasLoad = false;
        await referee.Cluster.DelayAsync(s_rest);
        Ready.ForEach(static instance => instance.CheckAtRest());
        referee.AllRulesHold();

        // The job may be moving just now.
        await referee.Cluster.UntilAsync(() => Workers.Count == 1, TimeSpan.FromSeconds(15));
    }

    public async Task<IGroup> JoinAsync(INode node) =>
        settings.Group is { } name ? await node.JoinAsync(name) : node.All;
}
