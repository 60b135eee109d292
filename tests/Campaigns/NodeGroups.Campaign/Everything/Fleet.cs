using Microsoft.Extensions.Hosting;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Starts and ends the application's processes, and gives them addresses, as a platform does. It waits for
/// "ready" and for nothing else. It is also the DNS name of all instances.</summary>
internal sealed class Fleet(Shop shop, int mostInstances) : ISeedSource
{
    private const int LastCopyEvent = 1709;

    private readonly TestCluster _cluster = shop.Referee.Cluster;
    private readonly NodeAddress[] _seeds = shop.Settings.Seeds switch
    {
        SeedChoice.Name or SeedChoice.Folder or SeedChoice.ReadyName => [],
        SeedChoice.List => [AddressOf(1), AddressOf(2), AddressOf(3)],
        _ => [AddressOf(1)],
    };

    /// <summary>The addresses of the instances, from their start until their process has ended.</summary>
    private readonly List<NodeAddress> _addresses = [];

    /// <summary>The hosts without a process, which may return with their data folders.</summary>
    private readonly List<TestHost> _retired = [];
    private TestHost? _jobHost;
    private bool _isNameEmpty;
    private TimeSpan _lookUpsFailUntil;
    private bool _isNameSilent;

    /// <summary>Occurs when the process of an instance has ended.</summary>
    public event Action<TestHost>? Retired;

    /// <summary>Gets whether the instances find each other by the DNS name.</summary>
    public bool HasName => shop.Settings.Seeds is SeedChoice.Name or SeedChoice.ReadyName;

    /// <summary>Gets the hosts of the instances that are ready.</summary>
    public List<TestHost> Instances { get; } = [];

    /// <summary>Gets the seed node that has no application; null if there is none.</summary>
    public TestHost? StandaloneHost { get; private set; }

    /// <summary>Gets whether instances that start together into an empty cluster find each other only later.</summary>
    private bool ListsOnlyReady => shop.Settings.Seeds == SeedChoice.ReadyName;

    private IEnumerable<NodeAddress> VacantSeeds => StandaloneHost is null ? _seeds.Except(_addresses) : [];

    public async ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken)
    {
        if (_lookUpsFailUntil - _cluster.Elapsed is { Ticks: > 0 } left)
        {
            await (_isNameSilent ? Task.Delay(left, _cluster.Clock, cancellationToken) : Task.CompletedTask);
            throw new IOException("The name server has not answered.");
        }

        return [.. _isNameEmpty ? [] : ListsOnlyReady ? Instances.Select(static host => host.Address) : _addresses];
    }

    /// <summary>Lets each look-up of the name fail for a while: at once, or silently until that time is over.</summary>
    public void FailLookUps(TimeSpan duration, bool isSilent)
    {
        _cluster.Log($"== look-ups {(isSilent ? "get no answer" : "fail")} for {duration.TotalSeconds} s");
        (_lookUpsFailUntil, _isNameSilent) = (_cluster.Elapsed + duration, isSilent);
    }

    public bool IsSeed(TestHost host) => _seeds.Contains(host.Address);

    public async Task StartClusterAsync(int instances)
    {
        if (shop.Settings.Seeds == SeedChoice.StandaloneHost)
        {
            StandaloneHost = await _cluster.StartAsync("seed", AddNode, At(_seeds[0]));
        }

        await (ListsOnlyReady ? StartApartAsync(instances) : StartAsync(instances));
    }

    /// <summary>Starts instances at about the same time.</summary>
    public Task StartAsync(int count) => Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
    {
        await _cluster.DelayAsync(shop.Referee.Draw(0, shop.Referee.Choose([0.002, 2])));
        await StartAsync();
    }));

    public async Task StartAsync()
    {
        // There are few addresses, so many a new instance gets that of an earlier one.
        NodeAddress[] free = [.. Enumerable.Range(10, 3 * mostInstances).Select(AddressOf).Except(_addresses)];
        NodeAddress address = VacantSeeds.FirstOrDefault(shop.Referee.Choose(free));
        if (_retired.Find(host => host.Address == address) is { } earlier && shop.Referee.Random.Next(2) == 0)
        {
            await RestartAsync(earlier);
            return;
        }

        _addresses.Add(address);
        string name = $"web{_cluster.Hosts.Count}";
        await AddWhenReadyAsync(name, _cluster.StartAsync(name, AddInstance, At(address)));
    }

    /// <summary>Starts an instance on a host whose process has ended.</summary>
    public async Task RestartAsync(TestHost host)
    {
        _retired.Remove(host);
        _addresses.Add(host.Address);
        await AddWhenReadyAsync(host.Name, _cluster.RestartAsync(host));
    }

    public async Task StopAsync(TestHost host)
    {
        Instances.Remove(host);
        NodeId node = host.Node.Id;
        await _cluster.StopAsync(host);
        shop.Ward.OnStopped(node);
        Retire(host);

        // The address of a deleted container does not even refuse connections.
        if (shop.Referee.Random.Next(3) == 0)
        {
            _cluster.Crash(host);
        }
    }

    /// <summary>Stops the only instance. Its values end with it, unless a folder or another node keeps them.</summary>
    public async Task StopLastAsync(TestHost host)
    {
        bool hasWarned = false;
        host.Get<WarningLog>().Warned += (id, _) => hasWarned |= id == LastCopyEvent;
        ShopInstance instance = host.Get<ShopInstance>();
        await StopAsync(host);
        shop.Sessions.Excuse();
        if (shop.Settings.HasDataFolder || (StandaloneHost is not null && shop.Settings.Group is null))
        {
            return;
        }

        shop.Values.OnLastCopyDropped();
        if (StandaloneHost is not null && instance.HasValues && !hasWarned)
        {
            shop.Referee.Report($"{host} has dropped the last copy of the values without a warning.");
        }
    }

    public void Kill(TestHost host)
    {
        Instances.Remove(host);
        _cluster.Kill(host);
        host.Get<ShopInstance>().OnKilled();
        Retire(host);
    }

    /// <summary>Runs a process that joins, publishes messages of these sizes, and stops.</summary>
    public async Task RunShortJobAsync(params int[] sizes)
    {
        if (_jobHost is null)
        {
            _jobHost = await _cluster.StartAsync("job", AddNode, At(AddressOf(9)));
        }
        else
        {
            await _cluster.RestartAsync(_jobHost);
        }

        IGroup group = await shop.JoinAsync(_jobHost.Node);
        ShopMessages messages = new(shop, _jobHost.Node);
        foreach (int size in sizes)
        {
            await messages.PublishAsync(group, size);
        }

        await _cluster.StopAsync(_jobHost);
    }

    private static NodeAddress AddressOf(int number) => new($"10.1.{number / 256}.{number % 256}", 7400);

    private static TestHostSetup At(NodeAddress address) => new() { Address = address, KeepsSeeds = true };

    /// <summary>Lets each instance start alone, as the name lists none yet. That is a cut until they have merged.</summary>
    private async Task StartApartAsync(int instances)
    {
        TimeSpan limit = TimeSpan.FromSeconds(25);
        shop.OnCut(limit);
        _isNameEmpty = true;
        await StartAsync(instances);
        _isNameEmpty = false;
        await _cluster.UntilAsync(() => Instances.All(host => host.Node.All.View.Members.Count == instances), limit);
        await _cluster.DelayAsync(TimeSpan.FromSeconds(1));

        // Hubs and channels send only to known members, so none can tell of a gap toward one that it has never met.
        foreach (ShopInstance instance in shop.Ready)
        {
            instance.Hub.Rule.OnGap(static _ => true);
            instance.Channel.Rule.OnGap(static _ => true);
        }
    }

    /// <summary>Awaits a start, and repeats it if it has failed because the instance's seed nodes are sick.</summary>
    private async Task AddWhenReadyAsync(string name, Task start)
    {
        try
        {
            await start;
            Instances.Add(Find());
        }
        catch (JoinFailedException) when (shop.Ward.MayKeepOut)
        {
            await AddWhenReadyAsync(name, _cluster.RestartAsync(Find()));
        }

        TestHost Find() => _cluster.Hosts.First(host => host.Name == name);
    }

    private void Retire(TestHost host)
    {
        Retired?.Invoke(host);
        _addresses.Remove(host.Address);
        _retired.Add(host);
    }

    private void AddInstance(IHostApplicationBuilder host)
    {
        AddNode(host);
        shop.AddInstance(host);
    }

    private void AddNode(IHostApplicationBuilder host) => shop.AddNode(host, options =>
    {
        Array.ForEach(_seeds, options.Seeds.Add);
        options.IsSeed = ListsOnlyReady;
        if (shop.Settings.Seeds == SeedChoice.Folder)
        {
            options.SeedsFolder = "seeds";
        }
        else if (_seeds.Length == 0)
        {
            options.SeedSources.Add(this);
        }
    });
}
