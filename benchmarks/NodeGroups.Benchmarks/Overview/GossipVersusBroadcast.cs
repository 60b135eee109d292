using System.Diagnostics;
using System.Runtime;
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

    [GlobalCleanup]
    public async Task CleanUp()
    {
        _spreader.GetCost().Save(nameof(GossipVersusBroadcast), _method, Nodes, Bytes);
        await _spreader.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    private async Task SetUpAsync(string strategy, string method)
    {
        _method = method;
        _cluster = await BenchmarkCluster.StartAsync(Nodes, new LimitedTransport.Factory(Megabits * 1_000_000 / 8));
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
