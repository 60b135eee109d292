using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>The application of <see cref="DeploymentScenario"/>, with sessions. In each round, one or two instances are
/// sick, or the look-up of seed nodes fails. The healthy instances lose nothing, and afterwards all is as before.</summary>
internal sealed class SickScenario
{
    /// <summary>The work of a run grows with the square of its instances, so few seeds have more.</summary>
    private const int MostAfterScaling = 5;

    private static readonly TimeSpan s_recovery = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_usualWrite = TimeSpan.FromMilliseconds(50);

    private readonly TestCluster _cluster;
    private readonly Referee _referee;
    private readonly Shop _shop;
    private readonly Fleet _fleet;
    private readonly Rollouts _rollouts;
    private Patient[] _patients = [];

    /// <summary>The time by which all must be as before.</summary>
    private TimeSpan _deadline;

    private SickScenario(TestCluster cluster, FaultPlan plan)
    {
        _cluster = cluster;
        _referee = new Referee(cluster, plan.WorkPace);
        _shop = new Shop(_referee, ShopSettings.Draw(_referee), valueKeys: 64)
        {
            HasSessions = true,
            AddFurther = static services => services.AddHostedService<BusyUsers>().AddHostedService<DeathRule>(),
        };
        _fleet = new Fleet(_shop, ShopSettings.MostInstances);
        _rollouts = new Rollouts(_shop, _fleet, FewestInstances, MostAfterScaling);

        // A sickness ends with its process.
        _fleet.Retired += host => Array.Find(_patients, patient => patient.Host == host)?.Cure();
    }

    private int FewestInstances => Math.Max(2, _shop.Settings.FewestInstances);

    public static Task RunAsync(TestCluster cluster, FaultPlan plan) => new SickScenario(cluster, plan).RunAsync(plan);

    private async Task RunAsync(FaultPlan plan)
    {
        _cluster.TimeLimit = plan.Duration + TimeSpan.FromHours(1);
        _cluster.CutsEndConnections = true;
        _cluster.Always(_referee.AllRulesHold);
        _cluster.Log($"{_shop.Settings}");
        await _fleet.StartClusterAsync(
            Math.Max(
                FewestInstances,
                plan.Hosts ?? _referee.Choose([2, 2, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 4, 4, 4, 5, 5, 8])));

        // Instances that have started apart count as cut for a while, which would excuse the first round.
        await _cluster.UntilAsync(() => !_shop.HadCutSince(_shop.Now), s_recovery);
        do
        {
            _shop.HasLoad = true;
            await _cluster.DelayAsync(_referee.Draw(1, 8));
            await (_fleet.HasName && _referee.Random.Next(4) == 0 ? FailLookUpsAsync() : SickenAsync());
            await _shop.CheckAtRestAsync();
            await CheckCopiesAsync();
            await AwaitNoneSlowAsync();
            _shop.Ward.Clear();
        }
        while (_cluster.Elapsed < plan.Duration);
    }

    /// <summary>Only newcomers need the name. It fails for less than the time for which they have to wait.</summary>
    private async Task FailLookUpsAsync()
    {
        TimeSpan duration = TimeSpan.FromSeconds(_referee.DrawLogarithmic(1, 18));
        _fleet.FailLookUps(duration, isSilent: _referee.Random.Next(2) == 0);
        await Task.WhenAll(_rollouts.RunOneAsync(), _cluster.DelayAsync(duration));
        await AwaitRecoveryAsync(_cluster.Elapsed);
    }

    private async Task SickenAsync()
    {
        TestHost[] hosts = [.. _fleet.Instances];
        _referee.Random.Shuffle(hosts);
        _patients = [.. hosts.Take(hosts.Length > 2 && _referee.Random.Next(3) == 0 ? 2 : 1).Select(Infect)];
        TimeSpan duration = TimeSpan.FromSeconds(_referee.DrawLogarithmic(4, 60));
        Task deployed = _referee.Random.Next(2) == 0 ? DeployAsync(duration / 2) : Task.CompletedTask;
        await _cluster.DelayAsync(duration);
        Array.ForEach(_patients, static patient => patient.Cure());
        TimeSpan cured = _cluster.Elapsed;
        await deployed;
        await AwaitRecoveryAsync(cured);
    }

    private Patient Infect(TestHost host)
    {
        Sickness sickness = Sickness.Draw(_referee);
        Patient patient = new(_cluster, host, sickness);
        _shop.Ward.Admit(host.Node.Id, sickness);
        patient.Infect();
        return patient;
    }

    private async Task DeployAsync(TimeSpan latestStart)
    {
        await _cluster.DelayAsync(_referee.Draw(0, latestStart.TotalSeconds));
        await _rollouts.RunOneAsync();
    }

    /// <summary>Waits until all instances see each other, and write as fast as before for some seconds in a row.</summary>
    private async Task AwaitRecoveryAsync(TimeSpan cured)
    {
        // A long deployment can end after the minute. Its last instance needs a moment, too.
        _deadline = TimeSpan.FromTicks(Math.Max((cured + s_recovery).Ticks, (_shop.Now + (s_recovery / 4)).Ticks));
        for (int goodSeconds = 0; goodSeconds < 3;)
        {
            string? trouble = await FindTroubleAsync();
            goodSeconds = trouble is null ? goodSeconds + 1 : 0;
            if (trouble is not null && _shop.Now > _deadline)
            {
                throw new InvalidOperationException($"A minute after the sickness, {trouble}.");
            }

            await _cluster.DelayAsync(TimeSpan.FromSeconds(1));
        }

        _cluster.Log("== all is as before");
        _shop.Ward.OnRecovered();
    }

    private async Task<string?> FindTroubleAsync()
    {
        int members = _fleet.Instances.Count + (_fleet.StandaloneHost is null ? 0 : 1);
        foreach (TestHost host in _fleet.Instances)
        {
            GroupView view = host.Node.All.View;
            if (view.Members.Count != members || !_fleet.Instances.TrueForAll(other => view.Contains(other.Node.Id)))
            {
                return $"{host} sees {string.Join(", ", view.Members)}";
            }

            Task write = host.Get<IDistributedCache>().SetAsync("probe", [1]);
            await write.WaitAsync(s_usualWrite, _cluster.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!write.IsCompletedSuccessfully)
            {
                return $"{host} cannot write to the cache within {s_usualWrite.TotalMilliseconds} ms";
            }
        }

        return null;
    }

    private async Task AwaitNoneSlowAsync()
    {
        while (_fleet.Instances.Find(static host => host.Node.GetStatus().SlowMembers.Count > 0) is { } host)
        {
            if (_shop.Now > _deadline)
            {
                throw new InvalidOperationException($"A minute after the sickness, {host} still finds a member slow.");
            }

            await _cluster.DelayAsync(TimeSpan.FromSeconds(1));
        }
    }

    private async Task CheckCopiesAsync()
    {
        long?[][] copies = await Task.WhenAll(
            _fleet.Instances.Select(host => _shop.Sessions.ReadAllAsync(host.Name, host.Get<IDistributedCache>())));
        if (!copies.All(copy => copy.SequenceEqual(copies[0])))
        {
            _referee.Report(
                $"The copies differ at rest: {string.Join(" | ", copies.Select(static copy => string.Join(',', copy)))}");
        }
    }
}
