using System.Diagnostics;
using NodeGroups.Benchmarks.Clusters;

namespace NodeGroups.Benchmarks.Growth;

/// <summary>The cost of one operation, for all nodes together.</summary>
internal sealed record Cost(double Microseconds, double Allocated, double Sent);

/// <summary>One feature at one size: its nodes, and the measurement of its operation.</summary>
/// <param name="duration">How long to warm up, and then to measure.</param>
internal sealed class Workload(TimeSpan duration) : IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _owned = [];

    /// <summary>Gets the nodes whose traffic counts.</summary>
    public List<INode> Nodes { get; } = [];

    public T Own<T>(T resource)
        where T : IAsyncDisposable
    {
        _owned.Push(resource);
        return resource;
    }

    public async Task<BenchmarkCluster> StartNodesAsync(int count)
    {
        BenchmarkCluster cluster = Own(await BenchmarkCluster.StartAsync(count, TransportChoice.Tcp));
        Nodes.AddRange(cluster.Nodes);
        return cluster;
    }

    /// <summary>Repeats an operation with several callers. One caller would mostly measure idle threads that spin.
    /// </summary>
    public Task<Cost> RepeatAsync(Func<Task> operation) =>
        RepeatAsync(operationsPerRound: 8 * 4, () => Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            for (int i = 0; i < 4; i++)
            {
                await operation();
            }
        })));

    public async Task<Cost> RepeatAsync(int operationsPerRound, Func<Task> round)
    {
        await RunRoundsAsync();
        return await MeasureAsync(RunRoundsAsync);

        async Task<long> RunRoundsAsync()
        {
            long operations = 0;
            for (Stopwatch time = Stopwatch.StartNew(); time.Elapsed < duration; operations += operationsPerRound)
            {
                await round();
            }

            return operations;
        }
    }

    /// <param name="run">Runs operations, and returns their number.</param>
    public async Task<Cost> MeasureAsync(Func<Task<long>> run)
    {
        GC.Collect();
        long sent = CountSent();
        long allocated = GC.GetTotalAllocatedBytes(precise: true);
        TimeSpan cpu = Environment.CpuUsage.TotalTime;
        double operations = await run();
        cpu = Environment.CpuUsage.TotalTime - cpu;
        allocated = GC.GetTotalAllocatedBytes(precise: true) - allocated;
        return new Cost(cpu.TotalMicroseconds / operations, allocated / operations, (CountSent() - sent) / operations);
    }

    public async ValueTask DisposeAsync()
    {
        while (_owned.TryPop(out IAsyncDisposable? resource))
        {
            await resource.DisposeAsync();
        }
    }

    private long CountSent() => Nodes.Sum(static node => node.GetStatus().Totals.BytesSent);
}
