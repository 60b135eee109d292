using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Benchmarks.Clusters;
using NodeGroups.Benchmarks.Peers;
using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.Benchmarks.Caches;

/// <summary>Counts the keys that stay stale when reads and changes race, with Redis as the second level.</summary>
internal static class StaleKeys
{
    /// <summary>The keys that race at the same time, before the next system has its turn.</summary>
    private const int Turn = 20;
    private const int ChangesOfKey = 3;

    private static readonly HybridCacheEntryOptions s_forAnHour = new() { Expiration = TimeSpan.FromHours(1) };

    private enum Change
    {
        Remove,
        Tag,
        Set,
    }

    public static async Task RunAsync(int nodes, int keys, BrokerServer redis)
    {
        await using BenchmarkCluster cluster = await BenchmarkCluster.StartAsync(nodes, TransportChoice.Tcp);
        Contender[] contenders =
        [
            new("HybridCache, NodeGroups", cluster, redis, static services => services.AddHybridCache().AddNodeGroups()),
            new(
                "FusionCache, NodeGroups", cluster, redis, static services => AddFusion(services).WithNodeGroupsBackplane()),
            new("FusionCache, Redis", cluster, redis, services => AddFusion(services)
                .WithStackExchangeRedisBackplane(options => options.Configuration = redis.Address)),
        ];
        foreach (Change change in Enum.GetValues<Change>())
        {
            foreach (int[] turn in Enumerable.Range(0, keys).Chunk(Turn))
            {
                foreach (Contender contender in contenders)
                {
                    await Task.WhenAll(turn.Select(number => contender.RaceAsync($"{change}{number}", change)));
                }
            }
        }

        // The last notices arrive.
        await Task.Delay(TimeSpan.FromSeconds(1));
        Console.WriteLine($"{$"stale keys of {keys}, after",-30}{"a removal",12}{"a tag",12}{"a set",12}");
        foreach (Contender contender in contenders)
        {
            int[] counts =
                await Task.WhenAll(Enum.GetValues<Change>().Select(change => contender.CountAsync(change, keys)));
            Console.WriteLine($"{contender.Name,-30}{counts[0],12}{counts[1],12}{counts[2],12}");
            await Task.WhenAll(contender.Instances.Select(static instance => instance.DisposeAsync().AsTask()));
        }
    }

    private static IFusionCacheBuilder AddFusion(IServiceCollection services) => services.AddFusionCache()
        .WithRegisteredDistributedCache()
        .WithSystemTextJsonSerializer()
        .WithOptions(static options => options.WaitForInitialBackplaneSubscribe = true)
        .AsHybridCache();

    private static Task PauseAsync() => Task.Delay(Random.Shared.Next(1, 10));

    private sealed class Contender
    {
        private readonly HybridCache[] _caches;

        public Contender(string name, BenchmarkCluster cluster, BrokerServer redis, Action<IServiceCollection> addCache)
        {
            Name = name;
            Instances = [.. cluster.Nodes.Select(node =>
            {
                IServiceCollection services = new ServiceCollection().AddSingleton<INode>(node).AddLogging();
                services.AddStackExchangeRedisCache(
                    options => (options.Configuration, options.InstanceName) = (redis.Address, name));
                addCache(services);
                return services.BuildServiceProvider();
            })];
            _caches = Array.ConvertAll(Instances, static instance => instance.GetRequiredService<HybridCache>());
        }

        public string Name { get; }

        public ServiceProvider[] Instances { get; }

        /// <summary>Each instance reads a key, while random ones change it in the database and then in the cache.</summary>
        public async Task RaceAsync(string key, Change change)
        {
            int database = 0;
            Task reading = Task.WhenAll(_caches.Select(ReadAsync));
            while (database < ChangesOfKey)
            {
                await PauseAsync();
                HybridCache cache = _caches[Random.Shared.Next(_caches.Length)];
                int value = Interlocked.Increment(ref database);
                await (change switch
                {
                    Change.Remove => cache.RemoveAsync(key).AsTask(),
                    Change.Tag => cache.RemoveByTagAsync(key).AsTask(),
                    _ => cache.SetAsync(key, value, s_forAnHour).AsTask(),
                });
            }

            await reading;

            async Task ReadAsync(HybridCache cache)
            {
                while (Volatile.Read(ref database) < ChangesOfKey)
                {
                    await PauseAsync();
                    await cache.GetOrCreateAsync(key, QueryAsync, s_forAnHour, change == Change.Tag ? [key] : null);
                }
            }

            async ValueTask<int> QueryAsync(CancellationToken token)
            {
                int value = Volatile.Read(ref database);
                await PauseAsync();
                return value;
            }
        }

        /// <summary>Counts the keys for which some instance returns an old value.</summary>
        public async Task<int> CountAsync(Change change, int keys)
        {
            HybridCacheEntryOptions lookUp = new() { Flags = HybridCacheEntryFlags.DisableDistributedCacheWrite };
            int stale = 0;
            foreach (string key in Enumerable.Range(0, keys).Select(number => $"{change}{number}"))
            {
                int[] values = await Task.WhenAll(_caches.Select(cache => cache
                    .GetOrCreateAsync(key, static _ => ValueTask.FromResult(ChangesOfKey), lookUp, [key]).AsTask()));
                stale += values.Min() < ChangesOfKey ? 1 : 0;
            }

            return stale;
        }
    }
}
