using System.CommandLine;
using System.Diagnostics;
using System.Runtime;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using NodeGroups.Benchmarks.Backplanes;
using NodeGroups.Benchmarks.Sessions;

namespace NodeGroups.Benchmarks.Day;

/// <summary>The web application of the day. Each endpoint uses one capability. It runs as <see cref="SessionServer"/> does.</summary>
internal static class ShopServer
{
    public const string Name = "shop-server";
    public const string FolderVariable = "SHOP_FOLDER";
    public const string HealthPath = "/health";

    private const int BlockingItems = 30;

    /// <summary>As long as an instance with service discovery keeps serving after it has withdrawn its address.</summary>
    private static readonly TimeSpan s_drain = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan s_expiry = TimeSpan.FromMinutes(5);
    private static readonly string s_text = new('x', 1000);

    public static Command Create() => SessionServer.Create(Name, "day", Build);

    /// <summary>Creates a builder whose application prints each warning as one line.</summary>
    public static WebApplicationBuilder CreateBuilder()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning)
            .AddSimpleConsole(static console => (console.SingleLine, console.ColorBehavior) = (true, LoggerColorBehavior.Disabled));
        return builder;
    }

    private static WebApplication Build()
    {
        WebApplicationBuilder builder = CreateBuilder();
        string folder = builder.Configuration[FolderVariable]!;
        string? redis = builder.Configuration[SessionServer.RedisVariable];
        builder.Services.AddDataProtection().PersistKeysToFileSystem(new DirectoryInfo(Path.Combine(folder, "keys")));
        builder.Services.AddSession().AddOutputCache().AddSingleton(_ => new ShopDatabase(folder))
            .AddRateLimiter(static limits => limits.RejectionStatusCode = StatusCodes.Status429TooManyRequests);
        if (redis is null)
        {
            ShopServices.AddNodeGroups(builder);
        }
        else
        {
            ShopServices.AddRedis(builder, redis);
        }

        WebApplication shop = builder.Build();
        shop.UseRateLimiter().UseOutputCache().UseWhen(static http => http.Request.Path == "/basket", static pages => pages.UseSession());
        MapPages(shop);
        MapCaches(shop);
        shop.MapGet("/starve", Starve);
        shop.MapGet("/compiled", static () => JitInfo.GetCompiledMethodCount());
        if (redis is not null)
        {
            MapHealth(shop);
        }

        return shop;
    }

    private static void MapPages(WebApplication shop)
    {
        shop.MapGet("/plain", static () => 0);
        shop.MapGet("/basket", static async (HttpRequest request, bool adds) =>
        {
            ISession session = request.HttpContext.Session;
            await session.LoadAsync();
            int items = session.GetInt32("items").GetValueOrDefault();
            if (adds)
            {
                session.SetInt32("items", ++items);
                session.SetString("text", s_text);
                await session.CommitAsync();
            }

            return items;
        });
        shop.MapGet("/search", static () => 0).RequireRateLimiting(ShopServices.Policy);
        shop.MapHub<ShopHub>(ShopHub.Path);
        shop.MapGet("/say", static (IHubContext<ShopHub> hub, long number) => hub.Clients.All.SendAsync(ShopHub.Said, number, s_text));
        shop.MapGet("/announce", static (Announce announce, long number) => announce(number));
    }

    private static void MapCaches(WebApplication shop)
    {
        ShopDatabase database = shop.Services.GetRequiredService<ShopDatabase>();
        HybridCache products = shop.Services.GetRequiredService<HybridCache>();
        HybridCacheEntryOptions options = new() { Expiration = s_expiry, LocalCacheExpiration = s_expiry };
        shop.MapGet("/products/{id}", async (int id) =>
            await products.GetOrCreateAsync($"product-{id}", _ => ValueTask.FromResult(database.ReadProduct(id)), options));
        shop.MapGet("/products/{id}/change", ChangeProductAsync);
        shop.MapGet("/import", async (long version) =>
        {
            for (int id = 0; id < ShopDatabase.Products; id++)
            {
                await ChangeProductAsync(id, version);
            }
        });

        shop.MapGet("/pages/{id}", (HttpContext http, int id) =>
        {
            http.Features.Get<IOutputCacheFeature>()!.Context.Tags.Add($"page-{id}");
            return database.ReadPage(id);
        }).CacheOutput(static page => page.Expire(s_expiry));
        shop.MapGet("/pages/{id}/change", async (IOutputCacheStore pages, int id, long version) =>
        {
            database.WritePage(id, version);
            await pages.EvictByTagAsync($"page-{id}", CancellationToken.None);
        });

        async Task ChangeProductAsync(int id, long version)
        {
            database.WriteProduct(id, version);
            await products.RemoveAsync($"product-{id}");
        }
    }

    /// <summary>Lets a proxy with a static list learn of a stop before the port closes.</summary>
    private static void MapHealth(WebApplication shop)
    {
        CancellationToken stopping = shop.Lifetime.ApplicationStopping;
        shop.MapGet(HealthPath, () => Results.StatusCode(stopping.IsCancellationRequested ? 503 : 200));

        // A hub's client that connects after SignalR has closed the others would hold the stop up for 30 seconds.
        shop.MapWhen(
            http => stopping.IsCancellationRequested && http.Request.Path == ShopHub.Path,
            static hub => hub.Run(static http => Results.StatusCode(503).ExecuteAsync(http)));

        // The callback that is registered last runs first, and so before SignalR closes its connections.
        shop.Lifetime.ApplicationStarted.Register(() => stopping.Register(static () => Waiting.For(s_drain, CancellationToken.None)));
    }

    /// <summary>Queues work items again and again, each of which blocks its thread for 100 ms.</summary>
    private static void Starve(double seconds)
    {
        long start = Stopwatch.GetTimestamp();
        for (int i = 0; i < BlockingItems; i++)
        {
            ThreadPool.QueueUserWorkItem(Block);
        }

        void Block(object? state)
        {
            Waiting.For(TimeSpan.FromMilliseconds(100), CancellationToken.None);
            if (Stopwatch.GetElapsedTime(start).TotalSeconds < seconds)
            {
                ThreadPool.QueueUserWorkItem(Block);
            }
        }
    }
}
