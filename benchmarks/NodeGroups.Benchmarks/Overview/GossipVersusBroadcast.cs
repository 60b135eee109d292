using System.Diagnostics;
using System.Runtime;
using System.Runtime.CompilerServices;
using BenchmarkDotNet.Attributes;
using Cluster.Links;
using NodeGroups.Benchmarks.Clusters;

namespace NodeGroups.Benchmarks.Overview;

/// <summary>The time until all members have a message, by fan-out, group size and message size, against a full
/// broadcast. One member publishes each message when the last has arrived everywhere.</summary>
/// <remarks>The nodes talk over TCP, and the upload of each is limited. Loopback alone carries a copy almost for free,
/// so it would hide the one cost that gossip saves.</remarks>
[Config(typeof(OverviewConfig))]
public class GossipVersusBroadcast
{
    /// <summary>The upload of each node, in Mbit/s.</summary>
    internal const int Megabits = 100;

    private static readonly TimeSpan s_warmUpRound = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_warmUpLimit = TimeSpan.FromSeconds(4);

    /// <summary>The first case also warms the process up. It is a baseline, so a slow one would flatter four rows.</summary>
    private static readonly TimeSpan s_processWarmUp = TimeSpan.FromSeconds(25);

    private static bool s_isProcessWarm;

    private BenchmarkCluster _cluster = null!;
    private Spreader _spreader = null!;
    private StrategyFailureLog? _failures;
    private string _method = string.Empty;

    [ParamsSource(typeof(Sizes), nameof(Sizes.Overview))]
    public int Nodes { get; set; }

    [Params(64, 60_000)]
    public int Bytes { get; set; }

    [GlobalSetup(Target = nameof(Broadcast))]
    public Task SetUpBroadcast() => SetUpAsync("broadcast", nameof(Broadcast));

    [GlobalSetup(Target = nameof(Auto))]
    public Task SetUpAuto() => SetUpAsync("auto", nameof(Auto));

    [GlobalSetup(Target = nameof(Push2))]
    public Task SetUpPush2() => SetUpAsync("push(fanout=2)", nameof(Push2));

    [GlobalSetup(Target = nameof(Push4))]
    public Task SetUpPush4() => SetUpAsync("push(fanout=4)", nameof(Push4));

    [GlobalSetup(Target = nameof(Push8))]
    public Task SetUpPush8() => SetUpAsync("push(fanout=8)", nameof(Push8));

    [Benchmark(Baseline = true)]
    public Task Broadcast() => _spreader.SpreadAsync();

    [Benchmark]
    public Task Auto() => _spreader.SpreadAsync();

    [Benchmark(Description = "Push(fanout=2)")]
    public Task Push2() => _spreader.SpreadAsync();

    [Benchmark(Description = "Push(fanout=4)")]
    public Task Push4() => _spreader.SpreadAsync();

    [Benchmark(Description = "Push(fanout=8)")]
    public Task Push8() => _spreader.SpreadAsync();

    // To measure a custom strategy, add a line like this one:
    // [Benchmark, GlobalSetup(Target = nameof(Mine))] public Task Mine() => MeasureAsync(() => new MyStrategy());

    [GlobalCleanup]
    public async Task CleanUp()
    {
        _spreader.GetCost().Save(nameof(GossipVersusBroadcast), _method, Nodes, Bytes);
        await _spreader.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    /// <summary>Measures a custom strategy. The first call starts the nodes, and each later call spreads one message,
    /// so the calling method must be both a benchmark and its own <see cref="GlobalSetupAttribute"/>.</summary>
    /// <param name="create">Creates an instance of the strategy for one node.</param>
    /// <param name="method">The name of the calling method, which the compiler passes.</param>
    /// <returns>A task that completes when the nodes are ready, or when all of them have the message.</returns>
    /// <exception cref="InvalidOperationException">The strategy has thrown an exception.</exception>
    protected Task MeasureAsync(Func<IGossipStrategy> create, [CallerMemberName] string method = "")
    {
        if (_failures is null)
        {
            _failures = new StrategyFailureLog();
            return SetUpAsync(GossipStrategies.Custom("custom", create), method);
        }

        _failures.ThrowIfFailed();
        return _spreader.SpreadAsync();
    }

    private Task SetUpAsync(string strategy, string method) => SetUpAsync(GossipStrategies.Parse(strategy), method);

    private async Task SetUpAsync(GossipStrategy strategy, string method)
    {
        _method = method;
        LimitedTransport.Factory transport = new(Megabits * 1_000_000 / 8);
        _cluster = await BenchmarkCluster.StartAsync(Nodes, transport, _failures?.Loggers);
        await _cluster.ConnectAllAsync();
        _spreader = await Spreader.CreateAsync(_cluster, strategy, Bytes);
        if (!Sizes.IsDry)
        {
            await WarmUpAsync();
        }

        _spreader.ResetCost();
    }

    private async Task WarmUpAsync()
    {
        if (!s_isProcessWarm)
        {
            await SpreadForAsync(s_processWarmUp);
            s_isProcessWarm = true;
        }

        Stopwatch total = Stopwatch.StartNew();
        bool isWarm = false;
        while (!isWarm && total.Elapsed < s_warmUpLimit)
        {
            long compiled = JitInfo.GetCompiledMethodCount();
            await SpreadForAsync(s_warmUpRound);
            isWarm = Compilation.HasSettled(JitInfo.GetCompiledMethodCount() - compiled, processes: 1, s_warmUpRound);
        }
    }

    private async Task SpreadForAsync(TimeSpan time)
    {
        Stopwatch clock = Stopwatch.StartNew();
        while (clock.Elapsed < time)
        {
            await _spreader.SpreadAsync();
        }
    }
}
