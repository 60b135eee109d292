using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Runs some workloads through rounds. A round has up to two incidents at a time. The cluster then has to recover,
/// and all rules are checked at rest.</summary>
internal sealed class EverythingScenario
{
    /// <summary>The time in which all is as before: lost members are dialled every 10 seconds, and a node that has missed many
    /// answers waits up to 8 times as long as usual.</summary>
    private static readonly TimeSpan s_recovery = TimeSpan.FromMinutes(1);

    /// <summary>The time in which each message must then arrive or be reported, and each suspicion die down.</summary>
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(25);

    private readonly TestCluster _cluster;
    private readonly FaultPlan _plan;
    private readonly Selection _selection;
    private readonly Referee _referee;
    private readonly Shop _shop;
    private readonly string[] _workloads;

    public EverythingScenario(TestCluster cluster, FaultPlan plan)
    {
        _cluster = cluster;
        _plan = plan;
        _selection = plan.Selection ?? Selection.Everything;

        // Each request is work for all instances, so many share the requests that a few would have.
        double share = Math.Max(1, (plan.Hosts ?? 0) / (double)ShopSettings.MostInstances);
        _referee = new Referee(cluster, plan.WorkPace * share);

        // Sessions are for about ten instances. Their pulls keep all connections open, and would hide a growth of traffic.
        bool ages = _selection.Ages && AgeRule.AppliesTo(cluster.Seed);
        _workloads = share > 1 || ages ? _selection.Workloads : DrawWorkloads();
        ShopSettings settings = ShopSettings.Draw(_referee, plan) with { Ages = ages };
        _shop = new Shop(_referee, settings, [.. _workloads.Select(Selection.FindClass)]);
    }

    /// <summary>Gets the incidents that have run, and how often.</summary>
    public SortedDictionary<string, int> Incidents { get; } = new(StringComparer.Ordinal);

    private Fleet Fleet => _shop.Fleet;

    public static async Task RunAsync(TestCluster cluster, FaultPlan plan)
    {
        EverythingScenario scenario = new(cluster, plan);
        await scenario.StartAsync();
        do
        {
            await scenario.RunRoundAsync();
        }
        while (cluster.Elapsed < plan.Duration);

        await scenario.EndAsync();
    }

    public async Task StartAsync()
    {
        _cluster.TimeLimit = _plan.Duration + TimeSpan.FromHours(3);
        _cluster.CutsEndConnections = true;
        _cluster.Always(_referee.AllRulesHold);
        _cluster.Log($"{_shop.Settings} with {string.Join(", ", _workloads.Select(Selection.Describe))}");
        _shop.HasLoad = true;
        await Fleet.StartClusterAsync();

        // Instances that have started apart count as cut for a while, which would excuse the first round.
        if (_shop.Ward.HadTrouble)
        {
            await RecoverAsync();
            await CheckAtRestAsync();
        }

        _shop.Ward.Clear();
    }

    public async Task RunRoundAsync()
    {
        _shop.HasLoad = true;
        await _cluster.DelayAsync(_referee.Draw(1, 10));
        _referee.CalmSince = null;
        await RunIncidentsAsync();

        // Later changes can overwrite what an incident has left wrong, so half of the rounds have none.
        _shop.HasLoad &= _referee.Random.Next(2) == 0;
        await Fleet.RestoreAsync();
        await RecoverAsync();
        await CheckAtRestAsync();
    }

    private static Task<string?> FindSlowMemberAsync(TestHost host) =>
        Task.FromResult(host.Node.GetStatus().SlowMembers is [var slow, ..] ? $"finds {slow} slow" : null);

    private async Task EndAsync()
    {
        if (_shop.Settings.Ages)
        {
            await Fleet.ScaleAsync(AgeRule.Instances);
            _shop.HasLoad = false;
            await new AgeRule(_shop).CheckAsync();
            await CheckAtRestAsync();
        }

        // Last, because the transcript keeps only its latest lines.
        _cluster.Log(PairCounts.Format(_workloads, Incidents));
    }

    private string[] DrawWorkloads()
    {
        string[] drawn = [.. _selection.Workloads, .. _selection.OptionalWorkloads.Where(_ => _referee.Random.Next(2) == 0)];
        return drawn.Length > 0 ? drawn : DrawWorkloads();
    }

    private async Task RunIncidentsAsync()
    {
        if (DrawIncident(_selection.Incidents, static _ => true) is not { } first)
        {
            await Fleet.StartAsync();
            return;
        }

        first.IsAlone = _selection.SecondIncidents.Length == 0 || _referee.Random.Next(3) == 0;
        Task running = RunAsync(first);
        if (!first.IsAlone)
        {
            // Some follow within milliseconds, in the middle of what the first has caused.
            await _cluster.DelayAsync(_referee.Draw(0, _referee.Choose([0.01, 2, 15])));
            bool Fits(Incident other) => other.GetType() != first.GetType() && !(other.IsOperation && first.IsOperation);
            running = DrawIncident(_selection.SecondIncidents, Fits) is { } second ? Task.WhenAll(running, RunAsync(second)) : running;
        }

        await running;
    }

    private Incident? DrawIncident(string[] names, Func<Incident, bool> fits)
    {
        Incident[] possible =
        [
            .. names.Select(name => (Incident)Activator.CreateInstance(Selection.FindClass(name), _shop)!)
                .Where(incident => incident.CanStart && fits(incident))
                .SelectMany(static incident => Enumerable.Repeat(incident, incident.Weight)),
        ];
        return possible.Length == 0 ? null : _referee.Choose(possible);
    }

    private Task RunAsync(Incident incident)
    {
        string name = incident.GetType().Name;
        _cluster.Log($"== {Selection.Describe(name)}");
        Incidents[name] = Incidents.GetValueOrDefault(name) + 1;
        return incident.RunAsync();
    }

    private async Task RecoverAsync()
    {
        TimeSpan deadline = _shop.Now + s_recovery;
        await AwaitNoTroubleAsync(FindTroubleAsync, deadline, goodSeconds: 3);
        _cluster.Log("== all is as before");
        _shop.Ward.OnRecovered();
        _shop.HasLoad = false;
        await _cluster.DelayAsync(s_rest);
        await AwaitNoTroubleAsync(FindSlowMemberAsync, deadline + s_rest, goodSeconds: 1);
    }

    private async Task CheckAtRestAsync()
    {
        _referee.CalmSince = _shop.Now;
        _shop.Ready.ForEach(static instance => instance.Check());
        for (int i = 0; i < _workloads.Length; i++)
        {
            await _referee.Choose(_shop.Ready).Workloads[i].CheckAllAsync();
        }

        _referee.AllRulesHold();
        _shop.Ward.Clear();
    }

    private async Task AwaitNoTroubleAsync(Func<TestHost, Task<string?>> find, TimeSpan deadline, int goodSeconds)
    {
        for (int good = 0; good < goodSeconds; good++)
        {
            foreach (TestHost host in Fleet.Instances)
            {
                if (await find(host) is { } trouble)
                {
                    good = _shop.Now <= deadline ? -1 : throw new InvalidOperationException($"Long after the incidents, {host} {trouble}.");
                    break;
                }
            }

            await _cluster.DelayAsync(TimeSpan.FromSeconds(1));
        }
    }

    private async Task<string?> FindTroubleAsync(TestHost host)
    {
        GroupView view = host.Node.All.View;
        if (view.Members.Count != Fleet.Instances.Count + (Fleet.StandaloneHost is null ? 0 : 1)
            || !Fleet.Instances.TrueForAll(other => view.Contains(other.Node.Id)))
        {
            return $"sees {string.Join(", ", view.Members)}";
        }

        string?[] troubles = await Task.WhenAll(host.Get<ShopInstance>().Workloads.Select(static one => one.FindTroubleAsync()));
        return troubles.FirstOrDefault(static trouble => trouble is not null);
    }
}
