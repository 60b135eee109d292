using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Runs the workloads under random faults. What must always hold is checked throughout. After each round the
/// faults end, and the cluster has to agree again and to work without any failure.</summary>
internal sealed class FaultScenario
{
    /// <summary>The time in which all views agree after the last fault: lost members are dialled every 10 seconds, and
    /// a node that has missed many answers waits up to 8 times as long as usual.</summary>
    private static readonly TimeSpan s_viewLimit = TimeSpan.FromSeconds(60);

    /// <summary>The time in which services and schedules agree after the views.</summary>
    private static readonly TimeSpan s_sharingLimit = TimeSpan.FromSeconds(60);

    /// <summary>The time after which rumors of the faults, such as a suspicion, must have died down.</summary>
    private static readonly TimeSpan s_aftermath = TimeSpan.FromSeconds(25);

    private readonly TestCluster _cluster;
    private readonly FaultPlan _plan;
    private readonly Referee _referee;
    private readonly RandomFaults _faults;

    /// <summary>The source of seed nodes; null in a run whose nodes have fixed ones.</summary>
    private readonly SeedRegistry? _registry;

    public FaultScenario(TestCluster cluster, FaultPlan plan)
    {
        (_cluster, _plan) = (cluster, plan);
        _referee = new Referee(cluster, plan.WorkPace);
        _faults = new RandomFaults(_referee);
        _registry = _referee.Random.Next(4) == 0 ? new SeedRegistry() : null;
    }

    /// <summary>Gets the number of faults and of their ends so far.</summary>
    public long Faults { get; private set; }

    public static async Task RunAsync(TestCluster cluster, FaultPlan plan)
    {
        FaultScenario scenario = new(cluster, plan);
        await scenario.StartAsync();
        while (cluster.Elapsed < plan.Duration)
        {
            await scenario.RunRoundAsync();
        }
    }

    public async Task StartAsync()
    {
        _cluster.TimeLimit = _plan.Duration + _plan.Round + TimeSpan.FromHours(1);
        _cluster.CutsEndConnections = true;
        _cluster.Always(_referee.AllRulesHold);
        string strategy = _plan.Strategy
            ?? (_referee.Random.Next(2) == 0 ? "auto" : _referee.Choose(GossipStrategies.Names));
        GroupOptions options = new() { Strategy = GossipStrategies.Parse(strategy) };
        int hosts = _plan.Hosts ?? _referee.Random.Next(3, 8);
        _cluster.Log($"{hosts} hosts with the strategy {strategy}");
        for (int i = 1; i <= hosts; i++)
        {
            await _cluster.StartAsync($"h{i}", host =>
            {
                WorkGroup.AddTo(host, _referee, options);
                _registry?.AddTo(host);
            });
        }
    }

    public async Task RunRoundAsync()
    {
        _referee.CalmSince = null;
        for (TimeSpan end = _cluster.Elapsed + _plan.Round; _cluster.Elapsed < end; Faults++)
        {
            // Some faults follow the last within milliseconds, in the middle of what that has caused.
            TimeSpan pause = _referee.Random.Next(4) == 0
                ? _referee.Draw(0, 0.01)
                : _referee.Draw(0, 2 * _plan.FaultPace.TotalSeconds * 4 / 3);
            await _cluster.DelayAsync(pause);
            if (_referee.Random.Next(2) == 0)
            {
                _faults.ChangeSomething();
                await _cluster.DelayAsync(_referee.Draw(0, 0.004));
            }

            _faults.CauseOne();
        }

        await _faults.HealAsync();
        await CheckCalmAsync();
        if (_registry is not null)
        {
            await CheckReturnWithoutSeedsAsync(_registry);
        }
    }

    private async Task CheckCalmAsync()
    {
        MembershipWorkload[] members = Running<MembershipWorkload>();
        ServiceWorkload[] services = Running<ServiceWorkload>();
        ScheduleWorkload[] schedules = Running<ScheduleWorkload>();
        await _cluster.UntilAsync(() => MembershipWorkload.Agree(members), s_viewLimit);
        await _cluster.DelayAsync(s_aftermath);
        _cluster.Log("all is calm");
        _referee.CalmSince = _cluster.Elapsed;
        using (_cluster.Always(() => members.All(one => one.Node.All.View.Members.Count == members.Length)))
        {
            await _cluster.UntilAsync(
                () => ServiceWorkload.Agree(services) && ScheduleWorkload.Agree(schedules), s_sharingLimit);
            await MessageWorkload.CheckCalmAsync(_referee, Running<MessageWorkload>());
            await ServiceWorkload.CheckCalmAsync(_referee, services);
            await ScheduleWorkload.CheckCalmAsync(_referee, schedules);
        }

        await CheckLeavingAsync(_referee.Choose([.. _cluster.Hosts.Where(static host => host.IsRunning)]));
    }

    /// <summary>Checks that a host that stops is seen to leave at once, and that its next process finds the services
    /// and schedules when it has joined.</summary>
    private async Task CheckLeavingAsync(TestHost host)
    {
        _referee.CalmSince = null;
        long failed = Running<MembershipWorkload>().Where(one => one.Node.Id != host.Node.Id).Sum(one => one.Failed);
        await _cluster.StopAsync(host);
        MembershipWorkload[] others = Running<MembershipWorkload>();
        await _cluster.UntilAsync(() => MembershipWorkload.Agree(others), TimeSpan.FromSeconds(1));
        if (others.Sum(static one => one.Failed) != failed)
        {
            _referee.Report($"{host} has stopped in order, but was seen to fail.");
        }

        await _cluster.RestartAsync(host);
        if (!ServiceWorkload.Agree(Running<ServiceWorkload>()) || !ScheduleWorkload.Agree(Running<ScheduleWorkload>()))
        {
            _referee.Report($"{host} has joined without the group's services and schedules.");
        }
    }

    /// <summary>Checks that the members find a crashed host again by its address, if it returns without seed
    /// nodes.</summary>
    private async Task CheckReturnWithoutSeedsAsync(SeedRegistry registry)
    {
        TestHost host = _referee.Choose([.. _cluster.Hosts.Where(static host => host.IsRunning)]);
        await _cluster.UntilAsync(() => MembershipWorkload.Agree(Running<MembershipWorkload>()), s_viewLimit);
        registry.IsEmpty = true;
        _cluster.Crash(host);
        await _cluster.DelayAsync(_referee.Draw(30, 90));
        await _cluster.RestartAsync(host);
        MembershipWorkload[] members = Running<MembershipWorkload>();
        await _cluster.UntilAsync(() => MembershipWorkload.Agree(members), s_viewLimit);
        registry.IsEmpty = false;
    }

    private T[] Running<T>()
        where T : Workload =>
        [.. _cluster.Hosts.Where(static host => host.IsRunning).Select(static host => host.Get<T>())];
}
