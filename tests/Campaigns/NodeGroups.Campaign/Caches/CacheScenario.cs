using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Caching;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Hosts with a cache of each kind change data under random faults. When the faults have ended, no cache may
/// have a value from before a change.</summary>
/// <remarks>One change is excused, as in the manual: that of a process which was not in the reader's view, and has
/// ended since. The reader cannot know of it.</remarks>
internal sealed class CacheScenario
{
    /// <summary>The time in which all views agree after the last fault; see <see cref="FaultScenario"/>.</summary>
    private static readonly TimeSpan s_viewLimit = TimeSpan.FromSeconds(60);

    /// <summary>The time in which gossip repairs what is still kept.</summary>
    private static readonly TimeSpan s_repairLimit = TimeSpan.FromSeconds(20);

    private readonly TestCluster _cluster;
    private readonly Referee _referee;
    private readonly RandomFaults _faults;
    private readonly List<Change> _changes = [];

    private CacheScenario(TestCluster cluster, FaultPlan plan)
    {
        _cluster = cluster;
        _referee = new Referee(cluster, 2 * plan.WorkPace);
        _faults = new RandomFaults(_referee);
        SpreadsSets = _referee.Random.Next(4) == 0;
    }

    /// <summary>Gets a value indicating whether FusionCache's backplane has <c>InvalidateOnSet</c>.</summary>
    public bool SpreadsSets { get; }

    public bool IsChanging { get; private set; }

    private CacheWorkload[] Running => [.. _cluster.Hosts.Where(static host => host.IsRunning)
        .Select(static host => host.Get<CacheWorkload>())];

    public static async Task RunAsync(TestCluster cluster, FaultPlan plan)
    {
        CacheScenario scenario = new(cluster, plan);
        await scenario.StartAsync(plan);
        while (cluster.Elapsed < plan.Duration)
        {
            await scenario.CauseFaultsAsync(plan);
            await scenario.CheckAsync();
            if (cluster.Random.Next(3) == 0)
            {
                await scenario.CrashWriterAsync();
                await scenario.CheckAsync();
            }
        }
    }

    public void OnChanged(CacheWorkload writer, string[] keys) => _changes.Add(new Change(
        _referee.NextNumber(),
        keys,
        writer,
        $"{writer.Node.Name} at {_cluster.Elapsed}",
        [.. Running.Where(reader => reader.Node.All.View.Contains(writer.Node.Id))]));

    private async Task StartAsync(FaultPlan plan)
    {
        _cluster.TimeLimit = plan.Duration + TimeSpan.FromHours(1);
        _cluster.CutsEndConnections = true;
        _cluster.Always(_referee.AllRulesHold);
        for (int i = plan.Hosts ?? _referee.Random.Next(3, 5); i > 0; i--)
        {
            await _cluster.StartAsync($"h{i}", host =>
            {
                host.Logging.AddProvider(new ErrorWatch(_referee));
                CheckedHybridCache.AddTo(host.Services);
                CheckedFusionCache.AddTo(
                    host.Services, new NodeGroupsBackplaneOptions { InvalidateOnSet = SpreadsSets });
                host.Services.AddSingleton(this).AddSingleton(_referee).AddHostedService<CacheWorkload>();
            });
        }
    }

    /// <summary>Causes a few faults. With many, some would clear every cache, and hide what the others leave.</summary>
    private async Task CauseFaultsAsync(FaultPlan plan)
    {
        IsChanging = true;
        await _cluster.DelayAsync(_referee.Draw(5, 15));
        for (int faults = _referee.Random.Next(1, 7); faults > 0; faults--)
        {
            _faults.CauseOne();

            // Some faults last longer than gossip keeps its messages.
            await _cluster.DelayAsync(_referee.Random.Next(6) == 0
                ? _referee.Draw(65, 100)
                : _referee.Draw(0, _referee.Choose([2, 2 * plan.FaultPace.TotalSeconds])));
        }

        IsChanging = false;
        await _faults.HealAsync();
    }

    /// <summary>Crashes a writer whose notice has not left it. No join follows that would clear the caches.</summary>
    private async Task CrashWriterAsync()
    {
        TestHost host = _referee.Choose([.. _cluster.Hosts.Where(static host => host.IsRunning)]);
        _cluster.Cut([host], _cluster.Hosts.Except([host]));
        IsChanging = true;
        await _cluster.UntilAsync(() => _changes.Any(change => change.Writer == host.Get<CacheWorkload>()));
        IsChanging = false;
        _cluster.Crash(host);
        _cluster.Heal();
    }

    private async Task CheckAsync()
    {
        CacheWorkload[] running = Running;
        await _cluster.UntilAsync(() => running.All(SeesAll), s_viewLimit);
        await _cluster.DelayAsync(s_repairLimit);
        IEnumerable<string> stale =
            from change in _changes
            from reader in running
            where change.Witnesses.Contains(reader) || running.Contains(change.Writer)
            from cache in reader.Caches
            from key in change.Keys
            where cache.Peek(key) < change.Number
            select $"On {reader.Node.Name}, {cache.GetType().Name} has {key} from before its change by {change.Place}.";
        if (stale.FirstOrDefault() is { } violation)
        {
            throw new InvalidOperationException(violation);
        }

        _changes.Clear();

        bool SeesAll(CacheWorkload one) => one.Node.All.View is { } view
            && view.Members.Count == running.Length
            && running.All(other => view.Contains(other.Node.Id));
    }

    /// <summary>A change of the database. Its witnesses are the processes that had the writer in their view.</summary>
    private sealed record Change(
        long Number, string[] Keys, CacheWorkload Writer, string Place, CacheWorkload[] Witnesses);
}
