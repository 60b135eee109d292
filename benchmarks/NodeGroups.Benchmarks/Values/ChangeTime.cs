using System.Diagnostics;
using NodeGroups.Benchmarks.Clusters;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Values;

namespace NodeGroups.Benchmarks.Values;

/// <summary>Measures the time from a write until every node's watcher has the value, one write at a time.</summary>
internal static class ChangeTime
{
    /// <summary>The changes of one system before the other has its turn.</summary>
    private const int Turn = 10;

    private static readonly ValueMap<string> s_map = ValueMap.Create<string>("changes");

    public static async Task RunAsync(int nodes, int changes, string? redisProgram)
    {
        await using BenchmarkCluster cluster = await BenchmarkCluster.StartAsync(nodes, TransportChoice.Tcp);
        await using RedisChanges? redis =
            string.IsNullOrEmpty(redisProgram) ? null : await RedisChanges.StartAsync(redisProgram, nodes);
        List<Contender> contenders = [await WatchAsync(cluster)];
        if (redis is not null)
        {
            contenders.Add(new Contender("Redis, SET and PUBLISH", redis.WriteAsync, redis.Seen));
        }

        Console.WriteLine($"a change on all of {nodes,-3} nodes    first tenth, median ms    median ms    p99 ms");
        for (int done = 0; done < changes; done += Turn)
        {
            foreach (Contender contender in contenders)
            {
                await MeasureTurnAsync(contender, nodes);
            }
        }

        foreach (Contender contender in contenders)
        {
            List<double> times = contender.Milliseconds;
            Console.WriteLine($"{contender.Name,-28}{Quantile(times[..(times.Count / 10)], 0.5),26:0.00}"
                + $"{Quantile(times, 0.5),13:0.00}{Quantile(times, 0.99),10:0.00}");
        }
    }

    private static async Task<Contender> WatchAsync(BenchmarkCluster cluster)
    {
        DeliveryCounter seen = new();
        ISharedValues<string>[] copies =
            await Task.WhenAll(cluster.Nodes.Select(static node => node.All.GetValuesAsync(s_map).AsTask()));
        Array.ForEach(copies, copy => _ = CountAsync(copy));
        return new Contender("NodeGroups", value => copies[0].SetAsync("key", value).AsTask(), seen);

        async Task CountAsync(ISharedValues<string> copy)
        {
            await foreach (ValueChange<string> _ in copy.WatchAsync())
            {
                seen.Add();
            }
        }
    }

    private static async Task MeasureTurnAsync(Contender contender, int nodes)
    {
        for (int i = 0; i < Turn; i++)
        {
            int number = contender.Milliseconds.Count + 1;
            string value = $"{number}".PadLeft(198);
            long started = Stopwatch.GetTimestamp();
            Task writing = contender.WriteAsync(value);
            await contender.Seen.WaitUntilAsync((long)number * nodes);
            contender.Milliseconds.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
            await writing;

            // Changes of settings are far apart, so each finds a system at rest.
            await Task.Delay(5);
        }
    }

    private static double Quantile(List<double> values, double share) =>
        values.Order().ElementAt((int)(share * (values.Count - 1)));

    private sealed record Contender(string Name, Func<string, Task> WriteAsync, DeliveryCounter Seen)
    {
        public List<double> Milliseconds { get; } = [];
    }
}
