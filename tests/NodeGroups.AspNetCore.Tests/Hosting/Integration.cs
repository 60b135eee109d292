using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.ServiceDiscovery;
using NodeGroups.Values;
using ZiggyCreatures.Caching.Fusion;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>One line that an application can add, and a change by which one container reaches another through it.</summary>
/// <param name="Name">Its name in the tests.</param>
/// <param name="Add">Adds it. The builder is null under <c>WebHost</c>.</param>
/// <param name="ExpectAsync">Prepares a container, and returns the test whether the change of a key has arrived there.</param>
/// <param name="ChangeAsync">Changes a key.</param>
internal sealed record Integration(
    string Name,
    Action<IServiceCollection, IHostApplicationBuilder?> Add,
    Func<IServiceProvider, string, Task<Func<bool>>> ExpectAsync,
    Func<IServiceProvider, string, Task> ChangeAsync)
{
    private static readonly RpcMethod<string, bool> s_record = RpcMethod.Create<string, bool>("record");
    private static readonly Topic<string> s_news = Topic.Create<string>("news");

    public static Integration[] All { get; } =
    [
        new(
            "hub",
            static (services, _) => services.AddSignalR().AddNodeGroups(),
            static async (services, key) =>
            {
                RecordingClient client = new(key);
                await services.GetRequiredService<HubLifetimeManager<Hub>>().OnConnectedAsync(client);
                return () => client.HasMessage;
            },
            static (services, key) => services.GetRequiredService<IHubContext<Hub>>().Clients.All.SendAsync(key)),
        new(
            "HybridCache",
            static (services, _) => services.AddHybridCache().AddNodeGroups(),
            static async (services, key) =>
            {
                HybridCache cache = services.GetRequiredService<HybridCache>();
                await cache.GetOrCreateAsync(key, static _ => ValueTask.FromResult("old"));
                return () => cache.GetOrCreateAsync(key, static _ => ValueTask.FromResult("new")).AsTask().Result == "new";
            },
            static (services, key) => services.GetRequiredService<HybridCache>().RemoveAsync(key).AsTask()),
        new(
            "FusionCache",
            static (services, _) => services.AddFusionCache().WithNodeGroupsBackplane(static options => options.InvalidateOnSet = false),
            static async (services, key) =>
            {
                IFusionCache cache = services.GetRequiredService<IFusionCache>();
                await cache.SetAsync(key, "old");
                return () => !cache.TryGet<string>(key).HasValue;
            },
            static (services, key) => services.GetRequiredService<IFusionCache>().RemoveAsync(key).AsTask()),
        new(
            "distributed cache",
            static (services, _) => services.AddNodeGroupsDistributedCache(),
            static (services, key) => Task.FromResult<Func<bool>>(() => services.GetRequiredService<IDistributedCache>().GetString(key) == "new"),
            static (services, key) => services.GetRequiredService<IDistributedCache>().SetStringAsync(key, "new")),
        new(
            "output cache",
            static (services, _) => services.AddNodeGroupsOutputCache(),
            static async (services, key) =>
            {
                IOutputCacheStore pages = services.GetRequiredService<IOutputCacheStore>();
                await pages.SetAsync(key, [1], [key], TimeSpan.FromHours(1), default);
                return () => pages.GetAsync(key, default).AsTask().Result is null;
            },
            static (services, key) => services.GetRequiredService<IOutputCacheStore>().EvictByTagAsync(key, default).AsTask()),
        new(
            "rate limit",
            static (services, _) => services.AddNodeGroupsRateLimiting(),
            static (services, key) => Task.FromResult<Func<bool>>(() => !AcquireAsync(services, key, permits: 0).Result),
            static (services, key) => AcquireAsync(services, key, permits: 1)),
        new(
            "service discovery",
            static (services, _) => services.AddNodeGroupsServiceEndpoint("shop", "http://shop.test")
                .AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider(),
            static (services, key) => Task.FromResult<Func<bool>>(() => IsOffered(services, key) && IsOffered(services, "shop")),
            static (services, key) =>
            {
                // An application offers its services only at its start, so this stands for one more of them.
                services.GetRequiredService<NodeStarter>().Shared.Running.SetLibraryTag($"nodegroups.endpoint.{key}", "http://shop.test");
                return Task.CompletedTask;
            })
        {
            IsForHost = true,
            EndsWithItsNode = true,
        },
        new(
            "shared configuration",
            static (_, builder) => builder!.AddSharedConfiguration("Limits"),
            static (services, key) => Task.FromResult<Func<bool>>(() => services.GetRequiredService<IConfiguration>()[$"Limits:{key}"] == "7"),
            static async (services, key) =>
                await (await NodeOf(services).All.GetValuesAsync(SharedConfiguration.Map)).SetAsync($"Limits:{key}", JsonElement.Parse("7")))
        {
            IsForHost = true,
        },
        new(
            "handler",
            static (services, _) => services.AddSingleton<Keys>().AddNodeGroupsHandler(s_record, static (Keys keys, string key) => keys.TryAdd(key, true)),
            ExpectKeyAsync,
            static (services, key) => NodeOf(services).All.CallAllAsync(s_record, key).AsTask())
        {
            IsForHost = true,
        },
        new(
            "handler in the options",
            static (services, _) => services.AddSingleton<Keys>().AddNodeGroups(static (provider, options) =>
                options.Handle(s_record, (key, _, _) => ValueTask.FromResult(provider.GetRequiredService<Keys>().TryAdd(key, true)))),
            ExpectKeyAsync,
            static (services, key) => NodeOf(services).All.CallAllAsync(s_record, key).AsTask())
        {
            IsForHost = true,
        },
        new(
            "subscriber",
            static (services, _) => services.AddSingleton<Keys>().AddNodeGroupsSubscriber(
                s_news, static (Keys keys, Rumor<string> news, CancellationToken _) => Task.FromResult(keys.TryAdd(news.Value, true))),
            ExpectKeyAsync,
            static (services, key) => NodeOf(services).All.GossipAsync(s_news, key).AsTask())
        {
            IsForHost = true,
        },
    ];

    /// <summary>Gets whether only the host's container receives, and a change needs a node that runs.</summary>
    public bool IsForHost { get; private init; }

    /// <summary>Gets whether a change lasts only as long as the node that has made it.</summary>
    public bool EndsWithItsNode { get; private init; }

    public static INode NodeOf(IServiceProvider services) => services.GetRequiredService<INode>();

    public override string ToString() => Name;

    private static async Task<bool> AcquireAsync(IServiceProvider services, string key, int permits)
    {
        await using RateLimiter limiter = NodeGroupsRateLimitPartition.GetFixedWindowLimiter(services, key, 1, TimeSpan.FromHours(1)).Factory(key);
        return (await limiter.AcquireAsync(permits)).IsAcquired;
    }

    private static bool IsOffered(IServiceProvider services, string service) => services.GetRequiredService<ServiceEndpointResolver>()
        .GetEndpointsAsync($"http://{service}", default).AsTask().Result.Endpoints.Any(static one => $"{one.EndPoint}" == "http://shop.test/");

    private static Task<Func<bool>> ExpectKeyAsync(IServiceProvider services, string key) =>
        Task.FromResult<Func<bool>>(() => services.GetRequiredService<Keys>().ContainsKey(key));

    private sealed class RecordingClient(string id)
        : HubConnectionContext(new DefaultConnectionContext(id), new HubConnectionContextOptions(), NullLoggerFactory.Instance)
    {
        private volatile bool _hasMessage;

        public bool HasMessage => _hasMessage;

        public override IHubProtocol Protocol { get; set; } = new JsonHubProtocol();

        public override ValueTask WriteAsync(SerializedHubMessage message, CancellationToken cancellationToken = default)
        {
            _hasMessage |= Encoding.UTF8.GetString(message.GetSerializedMessage(Protocol).Span).Contains(ConnectionId, StringComparison.Ordinal);
            return ValueTask.CompletedTask;
        }
    }

    private sealed class Keys : ConcurrentDictionary<string, bool>;
}
