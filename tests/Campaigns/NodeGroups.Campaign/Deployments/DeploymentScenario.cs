using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>An ordinary day of one application that uses messages, a channel, values, a job, a hub and a cache. In
/// each round, the platform deploys or scales it, runs short jobs, or has an incident. Nothing may be lost.</summary>
internal sealed class DeploymentScenario
{
    private readonly TestCluster _cluster;
    private readonly Referee _referee;
    private readonly Shop _shop;
    private readonly Fleet _fleet;
    private readonly Rollouts _rollouts;

    private DeploymentScenario(TestCluster cluster, FaultPlan plan)
    {
        _cluster = cluster;

        // Each request is work for all instances, so many share the requests that a few would have.
        double share = Math.Max(1, (plan.Hosts ?? 0) / (double)ShopSettings.MostInstances);
        _referee = new Referee(cluster, plan.WorkPace * share);
        _shop = new Shop(_referee, ShopSettings.Draw(_referee), valueKeys: Math.Max(64, 3 * (plan.Hosts ?? 0)))
        {
            // The cache is for about ten instances. Its pulls keep all connections open, and would hide a growth of traffic.
            HasSessions = share <= 1 && cluster.Seed % 2 == 1,
        };
        (int fewest, int most) = plan.Hosts is > ShopSettings.MostInstances and int hosts
            ? (hosts * 3 / 4, hosts * 5 / 4)
            : (_shop.Settings.FewestInstances, ShopSettings.MostInstances);
        _fleet = new Fleet(_shop, most);
        _rollouts = new Rollouts(_shop, _fleet, fewest, most);
    }

    public static Task RunAsync(TestCluster cluster, FaultPlan plan) =>
        new DeploymentScenario(cluster, plan).RunAsync(plan);

    private async Task RunAsync(FaultPlan plan)
    {
        _cluster.TimeLimit = plan.Duration + TimeSpan.FromHours(3);
        _cluster.CutsEndConnections = true;
        _cluster.Always(_referee.AllRulesHold);
        _cluster.Log($"{_shop.Settings}");
        _shop.HasLoad = true;
        await _fleet.StartClusterAsync(
            Math.Max(_shop.Settings.FewestInstances, plan.Hosts ?? _referee.Choose([1, 2, 2, 2, 3, 3, 4, 5, 8])));
        while (_cluster.Elapsed < plan.Duration)
        {
            _shop.HasLoad = true;
            await _cluster.DelayAsync(_referee.Draw(1, 15));
            await (_referee.Random.Next(10) switch
            {
                0 => RunShortJobsAsync(),
                < 5 when _fleet.Instances.Count > 1 => new Incidents(_shop, _fleet, _rollouts).RunOneAsync(),
                _ => _rollouts.RunOneAsync(),
            });
            await _shop.CheckAtRestAsync();
        }

        if (AgeRule.AppliesTo(_cluster.Seed))
        {
            await _rollouts.ScaleAsync(AgeRule.Instances);
            await new AgeRule(_shop, _fleet).CheckAsync();
            await _shop.CheckAtRestAsync();
        }
    }

    private async Task RunShortJobsAsync()
    {
        _cluster.Log("== short jobs");
        for (int i = 0; i < 5; i++)
        {
            int size = _referee.Choose([NumberedBytes.Smallest, 60_000, 100_000]);
            await _fleet.RunShortJobAsync([.. Enumerable.Repeat(size, _referee.Random.Next(1, 4))]);
            await _cluster.DelayAsync(_referee.Draw(0, 2));
        }
    }
}
