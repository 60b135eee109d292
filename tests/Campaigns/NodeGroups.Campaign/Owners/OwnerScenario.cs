using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Five hosts share the work on some keys, and need three to work. A sixth is in their group, but runs no
/// jobs. Hosts may start slowly. Without faults, no key ever has two workers, and no call of an owner fails while hosts
/// start. Under cuts, pauses, crashes and restarts, <see cref="WorkerWatch"/> has the rule.</summary>
internal sealed class OwnerScenario(TestCluster cluster)
{
    public const int Majority = 3;
    public const string Group = "workers";
    private const int Workers = 5;
    private const string Idle = "idle";

    private static readonly RpcMethod<string, string> s_name = RpcMethod.Create<string, string>("name");

    private readonly Referee _referee = new(cluster, pace: default);

    /// <summary>The last process of each host, unless it has died. One that stops in order still works.</summary>
    private readonly SortedDictionary<string, OwnerWorkload> _processes = new(StringComparer.Ordinal);
    private double _longestStop;

    /// <summary>The hosts that are cut off from the rest.</summary>
    private TestHost[] _side = [];

    /// <summary>The two hosts whose link is cut.</summary>
    private TestHost[] _pair = [];

    public static IReadOnlyList<string> Keys { get; } = [.. Enumerable.Range(0, 20).Select(static i => $"key-{i}")];

    /// <summary>Gets whether enough workers run that all reach each other.</summary>
    private bool HasMajority
    {
        get
        {
            TestHost[] awake =
                [.. cluster.Hosts.Where(host => host.Name != Idle && host.IsRunning && !IsPaused(host.Name))];
            int needed = _pair.Length > 0 && _pair.All(awake.Contains) ? Majority + 1 : Majority;
            return awake.CountBy(_side.Contains).Any(side => side.Value >= needed);
        }
    }

    public static Task RunAsync(TestCluster cluster, FaultPlan plan) => new OwnerScenario(cluster).RunAsync(plan);

    public void OnStarted(string host, OwnerWorkload process) => _processes[host] = process;

    public TimeSpan DrawStartTime() => _referee.Choose([TimeSpan.Zero, _referee.Draw(0, 4)]);

    /// <summary>Draws whether a process also joins the group for another purpose, before it runs the jobs.</summary>
    public bool DrawJoinsEarly(string host) => host == Idle || _referee.Random.Next(2) == 0;

    public TimeSpan DrawStopTime() => _referee.Draw(0, _longestStop);

    private async Task RunAsync(FaultPlan plan)
    {
        cluster.TimeLimit = plan.Duration + TimeSpan.FromHours(1);
        cluster.CutsEndConnections = true;
        cluster.Always(_referee.AllRulesHold);
        WorkerWatch watch = new(_referee, CountWorkers, () => HasMajority);
        _ = watch.RunAsync();
        string[] names = [Idle, .. Enumerable.Range(1, Workers).Select(static i => $"h{i}")];
        _referee.Random.Shuffle(names);
        foreach (string name in names)
        {
            await cluster.StartAsync(name, host =>
            {
                host.Logging.AddProvider(new WarningLog(_referee));
                host.Services.AddSingleton(this).AddHostedService<SlowStart>()
                    .AddNodeGroupsHandler(s_name, static (INode node, string _) => node.Name);
                if (name != Idle)
                {
                    host.Services.AddHostedService<OwnerWorkload>();
                }
            });
        }

        while (cluster.Elapsed < plan.Duration)
        {
            watch.OnFault();
            await HealAsync();
            await ReplaceInOrderAsync();
            for (TimeSpan end = cluster.Elapsed + plan.Round; cluster.Elapsed < end;)
            {
                watch.OnFault();
                await CauseFaultAsync();
                await cluster.DelayAsync(_referee.Choose([_referee.Draw(0, 5), _referee.Draw(20, 40)]));
            }
        }
    }

    private async Task HealAsync()
    {
        HealCuts();
        cluster.Loss = 0;
        await cluster.UntilAsync(() => !cluster.Hosts.Any(host => IsPaused(host.Name)));
        await Task.WhenAll(cluster.Hosts.Where(static host => !host.IsRunning).Select(cluster.RestartAsync));
        await cluster.UntilAsync(() => cluster.Hosts.All(static host => host.Node.All.View.Members.Count > Workers));
        await cluster.DelayAsync(2 * WorkerWatch.Limit);
    }

    /// <summary>Stops one or two hosts and starts them again, while work takes up to 10 seconds to stop.</summary>
    private async Task ReplaceInOrderAsync()
    {
        _longestStop = _referee.Choose([0.1, 10]);
        TestHost[] hosts = [.. cluster.Hosts];
        _referee.Random.Shuffle(hosts);
        TestHost[] replaced = hosts[.._referee.Random.Next(1, 3)];
        using (cluster.Always(() => Keys.All(key => CountWorkers(key) < 2), "no key has two workers without a fault"))
        {
            await Task.WhenAll(replaced.Select(host => AfterPauseAsync(() => cluster.StopAsync(host))));
            await cluster.UntilAsync(() => Keys.All(key => CountWorkers(key) == 1), WorkerWatch.Limit);
            Dictionary<string, string> before = ReadOwners();
            Task restarts = Task.WhenAll(replaced.Select(host => AfterPauseAsync(() => cluster.RestartAsync(host))));
            await CallOwnersAsync(hosts[^1], restarts);
            await cluster.DelayAsync(WorkerWatch.Limit);
            await cluster.UntilAsync(() => Keys.All(key => CountWorkers(key) == 1), TimeSpan.FromSeconds(1));
            if (ReadOwners().Any(now => now.Value != before[now.Key] && !replaced.Any(host => host.Name == now.Value)))
            {
                _referee.Report("A join has moved a key between two other members.");
            }
        }

        _longestStop = 0.1;

        async Task AfterPauseAsync(Func<Task> step)
        {
            await cluster.DelayAsync(_referee.Draw(0, 3));
            await step();
        }
    }

    /// <summary>Calls the owners of keys until hosts have started. A failed call ends the run.</summary>
    private async Task CallOwnersAsync(TestHost caller, Task starts)
    {
        while (!starts.IsCompleted)
        {
            string key = Keys[_referee.Random.Next(Keys.Count)];
            await caller.Node.CallOwnerAsync(GroupName.All, key, s_name, key);
            if (await caller.Node.CallOwnerAsync(Group, key, s_name, key) == Idle)
            {
                _referee.Report($"The idle member owns {key}.");
            }

            await cluster.DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        await starts;
    }

    private async Task CauseFaultAsync()
    {
        TestHost[] hosts = [.. cluster.Hosts];
        _referee.Random.Shuffle(hosts);
        if (IsPaused(hosts[0].Name))
        {
            return;
        }

        switch (_referee.Random.Next(10))
        {
            case 0 or 1 or 2:
                HealCuts();
                _side = hosts[.._referee.Random.Next(1, 3)];
                cluster.Cut(_side, hosts[_side.Length..]);
                break;
            case 3:
                HealCuts();
                cluster.Loss = _referee.Choose([0, 0.05]);
                break;
            case 4 or 5:
                (_referee.Random.Next(2) == 0 ? cluster.Crash : (Action<TestHost>)cluster.Kill)(hosts[0]);
                _processes.Remove(hosts[0].Name);
                break;
            case 6:
                HealCuts();
                _pair = hosts[..2];
                (_referee.Random.Next(2) == 0 ? cluster.Cut : (Action<TestHost, TestHost>)cluster.CutOneWay)(
                    hosts[0], hosts[1]);
                break;
            case 7 when hosts[0].IsRunning:
                TimeSpan pause = _referee.Draw(0.1, _referee.Choose([3, 15, 60]));
                _referee.OnPaused(hosts[0].Name, pause);
                cluster.Pause(hosts[0], pause);
                break;
            default:
                await cluster.RestartAsync(Array.Find(hosts, static host => !host.IsRunning) ?? hosts[0]);
                break;
        }
    }

    private void HealCuts()
    {
        cluster.Heal();
        (_side, _pair) = ([], []);
    }

    private bool IsPaused(string host) => _referee.WasPausedSince(host, cluster.Elapsed);

    /// <summary>Counts the workers of a key. A paused process does not work.</summary>
    private int CountWorkers(string key) =>
        _processes.Where(process => !IsPaused(process.Key)).Sum(process => process.Value.Working.Count(key.Equals));

    private Dictionary<string, string> ReadOwners() =>
        Keys.ToDictionary(key => key, key => _processes.First(process => process.Value.Working.Contains(key)).Key);
}
