using System.Diagnostics;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Benchmarks.Clusters;
using NodeGroups.Benchmarks.Peers;
using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.Benchmarks.Caches;

/// <summary>Measures the time from a removal until no instance has the entry, one removal at a time.</summary>
internal static class RemovalTime
{
    /// <summary>The removals of one system before the next has its turn.</summary>
    private const int Turn = 10;

    /// <summary>The removals that are reported apart, since their code is not optimized yet.</summary>
    private const int First = 200;

    private static readonly FusionCacheEntryOptions s_fill = new() { SkipBackplaneNotifications = true };

    public static async Task RunAsync(int nodes, int removals, BrokerServer? redis)
    {
        await using BenchmarkCluster cluster = await BenchmarkCluster.StartAsync(nodes, TransportChoice.Tcp);
        List<Contender> contenders =
        [
            new("HybridCache, NodeGroups", cluster, static services => services.AddHybridCache().AddNodeGroups()),
            new("FusionCache, NodeGroups", cluster, static services => AddFusion(services).WithNodeGroupsBackplane()),
        ];
        if (redis is not null)
        {
            contenders.Add(new("FusionCache, Redis", cluster, services => AddFusion(services)
                .WithStackExchangeRedisBackplane(options => options.Configuration = redis.Address)));
        }

        for (int done = 0; done < removals; done += Turn)
        {
            foreach (Contender contender in contenders)
            {
                await contender.MeasureTurnAsync();
            }
        }

        Console.WriteLine(
            $"a removal on {nodes,-3} instances, ms    first {First}: p50       p99    all: p50       p99");
        foreach (Contender contender in contenders)
        {
            (double[] first, double[] all) = ([.. contender.Times.Take(First).Order()], [.. contender.Times.Order()]);
            Console.WriteLine($"{contender.Name,-30}{Quantile(first, 0.5),18:0.000}{Quantile(first, 0.99),10:0.000}"
                + $"{Quantile(all, 0.5),12:0.000}{Quantile(all, 0.99),10:0.000}");
            await Task.WhenAll(contender.Instances.Select(static instance => instance.DisposeAsync().AsTask()));
        }
    }

    private static IFusionCacheBuilder AddFusion(IServiceCollection services) => services.AddFusionCache()
        .WithRegisteredMemoryCache()
        .WithOptions(static options => options.WaitForInitialBackplaneSubscribe = true);

    private static double Quantile(double[] sorted, double share) => sorted[(int)(share * (sorted.Length - 1))];

    private sealed class Contender
    {
        private readonly DeliveryCounter _removals = new();

        public Contender(string name, BenchmarkCluster cluster, Action<IServiceCollection> addCache)
        {
            Name = name;
            Instances = [.. cluster.Nodes.Select(node =>
            {
                ServiceCollection services = new();
                services.AddSingleton<INode>(node).AddSingleton<IMemoryCache>(_ => new WatchedMemory(_removals));
                addCache(services);
                return services.BuildServiceProvider();
            })];
        }

        public string Name { get; }

        public ServiceProvider[] Instances { get; }

        /// <summary>Gets the milliseconds of each removal.</summary>
        public List<double> Times { get; } = [];

        public async Task MeasureTurnAsync()
        {
            HybridCache? hybrid = Instances[0].GetService<HybridCache>();
            IFusionCache? fusion = Instances[0].GetService<IFusionCache>();
            for (int i = 0; i < Turn; i++)
            {
                string key = $"product:{Times.Count}";
                await Task.WhenAll(Instances.Select(instance => FillAsync(instance, key)));

                // Each removal finds a system at rest.
                await Task.Delay(2);
                Task removed = _removals.WaitUntilAsync(_removals.Count + Instances.Length);
                long started = Stopwatch.GetTimestamp();
                await (hybrid?.RemoveAsync(key).AsTask() ?? fusion!.RemoveAsync(key).AsTask());
                await removed;
                Times.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
            }
        }

        private static Task<string> FillAsync(ServiceProvider instance, string key) =>
            instance.GetService<HybridCache>()?.GetOrCreateAsync(key, static _ => ValueTask.FromResult("tea")).AsTask()
                ?? instance.GetRequiredService<IFusionCache>().GetOrSetAsync(key, "tea", s_fill).AsTask();
    }
}
