using System.CommandLine;
using System.Diagnostics;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks.Sessions;

/// <summary>Measures for how long the eviction of one large cache holds a caller.</summary>
internal static class EvictionCommand
{
    private static readonly Option<int> s_limit = Declare.Number("--limit", "The cache's limit in MiB.", 1280, 1, 16_384);
    private static readonly Option<int> s_bytes = Declare.Number("--bytes", "The size of each value.", 1024, 0, 100_000);
    private static readonly Option<double> s_seconds = Declare.Positive("--seconds", "The time of the writes to the full cache.", 10, 600);

    public static Command Create()
    {
        Command command = new("eviction", "Measures the longest wait of a caller while the distributed cache evicts.")
        {
            s_limit, s_bytes, s_seconds,
        };
        command.SetAction(static (arguments, _) => RunAsync(arguments));
        return command;
    }

    private static async Task RunAsync(ParseResult arguments)
    {
        long limit = (long)arguments.GetValue(s_limit) << 20;
        await using ServiceProvider services = new ServiceCollection().AddNodeGroups(static _ => { })
            .AddNodeGroupsDistributedCache(cache => cache.BytesLimit = limit).BuildServiceProvider();
        IDistributedCache cache = services.GetRequiredService<IDistributedCache>();
        byte[] value = new byte[arguments.GetValue(s_bytes)];
        DistributedCacheEntryOptions options = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };
        long keys = 0;

        // An entry counts with 200 bytes and its key. A twentieth more makes sure that the cache is full.
        while (keys * (200 + 16 + value.Length) < 1.05 * limit)
        {
            await cache.SetAsync($"{keys++:D8}", value, options);
        }

        long first = keys;
        (TimeSpan longest, TimeSpan longestOwn) = (TimeSpan.Zero, TimeSpan.Zero);
        Stopwatch time = Stopwatch.StartNew();
        while (time.Elapsed.TotalSeconds < arguments.GetValue(s_seconds))
        {
            (TimeSpan start, TimeSpan paused) = (time.Elapsed, GC.GetTotalPauseDuration());
            await cache.SetAsync($"{keys++:D8}", value, options);
            TimeSpan wait = time.Elapsed - start;
            TimeSpan own = wait - (GC.GetTotalPauseDuration() - paused);
            (longest, longestOwn) = (wait > longest ? wait : longest, own > longestOwn ? own : longestOwn);
        }

        Console.WriteLine($"writes a second to the full cache           {(keys - first) / time.Elapsed.TotalSeconds,10:N0}");
        Console.WriteLine($"longest write in ms, without the collector  {longestOwn.TotalMilliseconds,10:N1}");
        Console.WriteLine($"longest write in ms, with it                {longest.TotalMilliseconds,10:N1}");
    }
}
