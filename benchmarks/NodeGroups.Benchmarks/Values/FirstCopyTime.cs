using System.Diagnostics;
using NodeGroups.Benchmarks.Clusters;
using NodeGroups.Values;

namespace NodeGroups.Benchmarks.Values;

/// <summary>Measures the time from a node's start until it has all values, and the memory that they take.</summary>
internal static class FirstCopyTime
{
    private const int Rounds = 5;
    private const int ValueBytes = 200;

    private static readonly ValueMap<string> s_map = ValueMap.Create<string>("entries");

    public static async Task RunAsync(int mostEntries)
    {
        Console.WriteLine("entries of 200 bytes    first join, ms    median join, ms    bytes kept for an entry");

        // The first row runs code that .NET has not optimized yet, so only the others can be compared.
        foreach (int entries in (int[])[mostEntries, mostEntries / 16, mostEntries / 4, mostEntries])
        {
            await using BenchmarkCluster cluster = await BenchmarkCluster.StartAsync(1, TransportChoice.Tcp);
            ISharedValues<string> values = await cluster.Nodes[0].All.GetValuesAsync(s_map);
            for (int i = 0; i < entries; i++)
            {
                await values.SetAsync($"key-{i}", new string('x', ValueBytes - 2));
            }

            // The nodes stay until the last has joined, so that none frees memory while another is measured.
            List<(Node Node, double Milliseconds, long Bytes)> joins = [];
            for (int round = 1; round <= Rounds; round++)
            {
                joins.Add(await JoinAsync(cluster, round, entries));
            }

            await Task.WhenAll(joins.Select(static join => join.Node.DisposeAsync().AsTask()));
            double median = joins.Select(static join => join.Milliseconds).Order().ElementAt(Rounds / 2);
            long bytes = joins.Select(static join => join.Bytes).Order().ElementAt(Rounds / 2) / entries;
            Console.WriteLine($"{entries,20:N0}{joins[0].Milliseconds,18:N0}{median,19:N0}{bytes,27:N0}");
        }

        Console.WriteLine();
    }

    private static async Task<(Node Node, double Milliseconds, long Bytes)> JoinAsync(
        BenchmarkCluster cluster, int index, int entries)
    {
        long before = GC.GetTotalMemory(forceFullCollection: true);
        long started = Stopwatch.GetTimestamp();
        Node node = await cluster.StartNodeAsync(index);
        ISharedValues<string> copy = await node.All.GetValuesAsync(s_map);
        TimeSpan time = Stopwatch.GetElapsedTime(started);
        long bytes = GC.GetTotalMemory(forceFullCollection: true) - before;
        return copy.Entries.Count == entries
            ? (node, time.TotalMilliseconds, bytes)
            : throw new InvalidOperationException($"The node has {copy.Entries.Count} of {entries} entries.");
    }
}
