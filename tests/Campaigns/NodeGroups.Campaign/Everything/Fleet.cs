using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Starts and ends the application's processes, and gives them addresses, as a platform does. It waits for
/// "ready" and for nothing else. It is also the DNS name of all instances.</summary>
internal sealed class Fleet(Shop shop)
{
    public const string NearZone = "near";
    public const string FarZone = "far";
    public const string JobName = "job";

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
    private TimeSpan _lookUpsFailUntil;
    private bool _isNameSilent;

    /// <summary>Occurs when the process of an instance has ended.</summary>
    public event Action<TestHost>? Retired;

    /// <summary>Gets whether the instances find each other by the DNS name.</summary>
    public bool HasName => shop.Settings.Seeds is SeedChoice.Name or SeedChoice.ReadyName;

    /// <summary>Gets or sets whether the name lists no other instance.</summary>
    public bool IsNameEmpty { get; set; }

    /// <summary>Gets the hosts of the instances that are ready.</summary>
    public List<TestHost> Instances { get; } = [];

    /// <summary>Gets the seed node that has no application; null if there is none.</summary>
    public TestHost? StandaloneHost { get; private set; }

    /// <summary>Gets whether instances that start together into an empty cluster find each other only later.</summary>
    private bool ListsOnlyReady => shop.Settings.Seeds == SeedChoice.ReadyName;

    private IEnumerable<NodeAddress> VacantSeeds => StandaloneHost is null ? _seeds.Except(_addresses) : [];

    /// <summary>Lets each look-up of the name fail for a while: at once, or silently until that time is over.</summary>
    public void FailLookUps(TimeSpan duration, bool isSilent)
    {
        _cluster.Log($"== look-ups {(isSilent ? "get no answer" : "fail")} for {duration.TotalSeconds} s");
        (_lookUpsFailUntil, _isNameSilent) = (_cluster.Elapsed + duration, isSilent);
    }

    public bool IsSeed(TestHost host) => _seeds.Contains(host.Address);

    public async Task StartClusterAsync()
    {
        int instances = shop.Settings.Instances;
        if (shop.Settings.Seeds == SeedChoice.StandaloneHost)
        {
            StandaloneHost = await _cluster.StartAsync("seed", host => shop.AddNode(host, PlaceAt(_seeds[0])), At(_seeds[0]));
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
        NodeAddress[] free = [.. Enumerable.Range(10, 3 * Math.Max(ShopSettings.MostInstances, shop.Settings.Most)).Select(AddressOf).Except(_addresses)];
        NodeAddress address = VacantSeeds.FirstOrDefault(shop.Referee.Choose(free));
        if (_retired.Find(host => host.Address == address) is { } earlier && shop.Referee.Random.Next(2) == 0)
        {
            await RestartAsync(earlier);
            return;
        }

        _addresses.Add(address);
        string name = $"web{_cluster.Hosts.Count}";
        await AddWhenReadyAsync(name, _cluster.StartAsync(name, host => shop.AddInstance(host, PlaceAt(address)), At(address)));
    }

    /// <summary>Starts an instance on a host whose process has ended, or elsewhere if another one has taken its place.</summary>
    public async Task RestartAsync(TestHost host)
    {
        if (_addresses.Contains(host.Address) || !_retired.Remove(host))
        {
            await StartAsync();
            return;
        }

        _addresses.Add(host.Address);
        await AddWhenReadyAsync(host.Name, _cluster.RestartAsync(host));
    }

    /// <summary>Stops an instance, unless it has ended or is the only one that is ready.</summary>
    public Task StopAsync(TestHost host) => Instances.Count > 1 && Instances.Contains(host) ? EndAsync(host) : Task.CompletedTask;

    /// <summary>Stops the only instance. Its values end with it, unless a folder or another node keeps them.</summary>
    public async Task StopLastAsync(TestHost host)
    {
        await EndAsync(host);
        bool hasFolder = shop.Settings.HasDataFolder || shop.Settings.Seeds == SeedChoice.Folder;
        shop.Ward.OnLastStopped(losesValues: !hasFolder && (StandaloneHost is null || shop.Settings.Group is not null));
    }

    /// <summary>Ends a process at once, unless it has ended or is the only one that is ready.</summary>
    /// <param name="host">Its host.</param>
    /// <param name="isSilent">Whether its machine fails, too, and does not even refuse connections.</param>
    /// <returns>Whether it was killed.</returns>
    public bool TryKill(TestHost host, bool isSilent)
    {
        if (Instances.Count < 2 || !Instances.Remove(host))
        {
            return false;
        }

        (isSilent ? _cluster.Crash : (Action<TestHost>)_cluster.Kill)(host);
        host.Get<ShopInstance>().OnKilled();
        Retire(host);
        return true;
    }

    public Task ScaleAsync(int size) => size > Instances.Count
        ? StartAsync(size - Instances.Count)
        : Task.WhenAll(Shuffle().OrderByDescending(IsSeed).Skip(size).Select(StopAsync));

    /// <summary>Starts the instances that two incidents together may have left missing.</summary>
    public Task RestoreAsync() => StartAsync(
        Math.Max(shop.Settings.Fewest - Instances.Count, VacantSeeds.Any() && !Instances.Exists(IsSeed) ? 1 : 0));

    /// <summary>Restarts one of several instances while all is calm.</summary>
    /// <param name="checkAbsenceAsync">Runs while it is away.</param>
    /// <param name="checkStart">Runs at the moment when it is ready again.</param>
    public async Task RestartOneAsync(Func<Task>? checkAbsenceAsync = null, Action? checkStart = null)
    {
        if (Instances.Count > 1)
        {
            TestHost host = shop.Referee.Choose(Instances);
            shop.Referee.CalmSince = null;
            await StopAsync(host);
            await (checkAbsenceAsync?.Invoke() ?? Task.CompletedTask);
            await RestartAsync(host);
            checkStart?.Invoke();
            await _cluster.DelayAsync(TimeSpan.FromSeconds(1));
            shop.Referee.CalmSince = shop.Now;
        }
    }

    public TestHost[] Shuffle()
    {
        TestHost[] hosts = [.. Instances];
        shop.Referee.Random.Shuffle(hosts);
        return hosts;
    }

    /// <summary>Runs a process that joins, publishes messages of these sizes, and stops.</summary>
    public async Task RunShortJobAsync(params int[] sizes)
    {
        try
        {
            await (FindHost(JobName) is { } earlier
                ? _cluster.RestartAsync(earlier)
                : _cluster.StartAsync(JobName, host => shop.AddNode(host, PlaceAt(AddressOf(9))), At(AddressOf(9))));
        }
        catch (JoinFailedException) when (shop.Ward.MayKeepOut)
        {
            return;
        }

        TestHost job = FindHost(JobName)!;
        shop.Ward.OnStarted(job.Node);
        IGroup group = await shop.JoinAsync(job.Node);
        foreach (int size in sizes)
        {
            await MessageWorkload.PublishAsync(shop, job.Node, group, size);
        }

        await _cluster.StopAsync(job);
    }

    private static NodeAddress AddressOf(int number) => new($"10.1.{number / 256}.{number % 256}", 7400);

    private TestHostSetup At(NodeAddress address) => new()
    {
        Address = address,
        KeepsSeeds = true,
        Zone = ZoneOf(address),
        HeapLimit = (long?)shop.Settings.HeapMebibytes << 20 ?? long.MaxValue,
    };

    private string? ZoneOf(NodeAddress address)
    {
        bool isFar = address.Host[^1] is '2' or '5' or '8';
        return shop.Settings.HasZones ? (isFar ? FarZone : NearZone) : null;
    }

    private TestHost? FindHost(string name) => _cluster.Hosts.FirstOrDefault(host => host.Name == name);

    private async ValueTask<IReadOnlyList<NodeAddress>> LookUpAsync(NodeAddress caller, CancellationToken cancellationToken)
    {
        if (_lookUpsFailUntil - _cluster.Elapsed is { Ticks: > 0 } left)
        {
            await (_isNameSilent ? Task.Delay(left, _cluster.Clock, cancellationToken) : Task.CompletedTask);
            throw new IOException("The name server has not answered.");
        }

        if (IsNameEmpty)
        {
            // A node keeps its former seed nodes if it finds none at all.
            return Instances.Count == 0 ? [] : [caller];
        }

        return [.. ListsOnlyReady ? Instances.Select(static host => host.Address) : _addresses];
    }

    private async Task EndAsync(TestHost host)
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

    /// <summary>Lets each instance start alone, as the name lists none yet. That is a cut until they have merged.</summary>
    private async Task StartApartAsync(int instances)
    {
        TimeSpan limit = TimeSpan.FromSeconds(25);
        shop.Ward.Excuse(Excuses.Fault | Excuses.Divided, limit);
        IsNameEmpty = true;
        await StartAsync(instances);
        IsNameEmpty = false;
        await _cluster.UntilAsync(() => Instances.All(host => host.Node.All.View.Members.Count == instances), limit);
    }

    /// <summary>Awaits a start, and repeats it if it has failed because the instance's seed nodes are sick.</summary>
    private async Task AddWhenReadyAsync(string name, Task start)
    {
        try
        {
            await start;
            Instances.Add(FindHost(name)!);
        }
        catch (JoinFailedException) when (shop.Ward.MayKeepOut)
        {
            await AddWhenReadyAsync(name, _cluster.RestartAsync(FindHost(name)!));
        }
    }

    private void Retire(TestHost host)
    {
        Retired?.Invoke(host);
        _addresses.Remove(host.Address);
        _retired.Add(host);
    }

    private Action<NodeOptions> PlaceAt(NodeAddress address) => options =>
    {
        options.Zone = ZoneOf(address);
        Array.ForEach(_seeds, options.Seeds.Add);
        options.IsSeed = ListsOnlyReady;
        if (shop.Settings.Seeds == SeedChoice.Folder)
        {
            options.SeedsFolder = "seeds";
        }
        else if (_seeds.Length == 0)
        {
            options.SeedSources.Add(new Name(this, address));
        }
    };

    private sealed class Name(Fleet fleet, NodeAddress caller) : ISeedSource
    {
        public ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken) =>
            fleet.LookUpAsync(caller, cancellationToken);
    }
}
