using System.Text.Json;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using RedisRateLimiting;
using StackExchange.Redis;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane.StackExchangeRedis;

namespace NodeGroups.Benchmarks.Day;

/// <summary>Sends a message to all instances.</summary>
internal delegate Task Announce(long number);

/// <summary>The lines in which the shop with NodeGroups and that with Redis differ.</summary>
internal static class ShopServices
{
    public const string Policy = "api";
    public const int PermitLimit = 3;

    /// <summary>Precedes the number of a message to all in an instance's output.</summary>
    public const string Heard = "heard ";

    public static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    public static void AddNodeGroups(WebApplicationBuilder builder)
    {
        Topic<long> news = Topic.Create<long>("news");
        IServiceCollection services = builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
        services.AddNodeGroupsDistributedCache(static cache => cache.KeepOnDiskFor = TimeSpan.FromMinutes(15));
        services.AddNodeGroupsOutputCache();
        services.AddNodeGroupsRateLimiting().AddRateLimiter(static limits => limits.AddPolicy(
            Policy,
            static http => NodeGroupsRateLimitPartition.GetFixedWindowLimiter(
                http, ClientOf(http), static _ => new FixedWindowRateLimiterOptions { PermitLimit = PermitLimit, Window = Window })));
        services.AddNodeGroupsServiceEndpoint(ShopProxy.Service);
        services.AddSignalR().AddNodeGroups();
        services.AddHybridCache().AddNodeGroups();
        services.AddNodeGroupsSubscriber(news, static (INode _, Rumor<long> number, CancellationToken _) =>
        {
            Hear(number.Value);
            return Task.CompletedTask;
        });
        services.AddSingleton<Announce>(provider =>
        {
            INode node = provider.GetRequiredService<INode>();
            return number => node.All.GossipAsync(news, number).AsTask();
        });
    }

    public static void AddRedis(WebApplicationBuilder builder, string address)
    {
        IServiceCollection services = builder.Services;
        ConnectionMultiplexer redis = ConnectionMultiplexer.Connect(address);
        services.AddStackExchangeRedisCache(cache => cache.ConnectionMultiplexerFactory = ShareAsync);
        services.AddStackExchangeRedisOutputCache(cache => cache.ConnectionMultiplexerFactory = ShareAsync);
        services.AddRateLimiter(limits => limits.AddPolicy(Policy, http => RedisRateLimitPartition.GetFixedWindowRateLimiter(
            ClientOf(http),
            _ => new RedisFixedWindowRateLimiterOptions { ConnectionMultiplexerFactory = () => redis, PermitLimit = PermitLimit, Window = Window })));

        // Both backplanes unsubscribe at the stop, when a cache may have disposed the shared connection. So each has its own.
        services.AddSignalR().AddStackExchangeRedis(address);

        // Microsoft's HybridCache has no backplane, so the other instances would serve old values until these expire.
        services.AddFusionCache().WithSystemTextJsonSerializer(new JsonSerializerOptions { IncludeFields = true }).WithRegisteredDistributedCache()
            .WithBackplane(new RedisBackplane(new RedisBackplaneOptions { Configuration = address })).AsHybridCache();

        // Only this kind of subscription keeps the order.
        RedisChannel news = RedisChannel.Literal("news");
        redis.GetSubscriber().Subscribe(news).OnMessage(static number => Hear((long)number.Message));
        services.AddSingleton<Announce>(number => redis.GetSubscriber().PublishAsync(news, number));

        // The client's manual advises sharing a connection.
        Task<IConnectionMultiplexer> ShareAsync() => Task.FromResult<IConnectionMultiplexer>(redis);
    }

    private static string ClientOf(HttpContext http) => http.Request.Query["client"].ToString();

    private static void Hear(long number) => Console.WriteLine($"{Heard}{number}");
}
