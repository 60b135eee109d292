using System.CommandLine;
using System.Globalization;
using System.Runtime;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisRateLimiting;
using StackExchange.Redis;

namespace NodeGroups.Benchmarks.Sessions;

/// <summary>A web application with a rate limit and a cached page. It runs as <see cref="SessionServer"/> does.</summary>
internal static class LimitServer
{
    public const string Name = "limit-server";
    public const string Admitted = "admitted";

    private static readonly TimeSpan s_window = TimeSpan.FromMinutes(10);

    public static Command Create() => SessionServer.Create(Name, "limits", Build);

    private static WebApplication Build()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        ConnectionMultiplexer? redis =
            builder.Configuration[SessionServer.RedisVariable] is { } address ? ConnectionMultiplexer.Connect(address) : null;
        if (redis is null)
        {
            builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups")).AddNodeGroupsRateLimiting().AddNodeGroupsOutputCache();
        }

        builder.Services.AddOutputCache().AddRateLimiter(options =>
        {
            // A refusal is an empty answer.
            options.RejectionStatusCode = StatusCodes.Status200OK;
            options.AddPolicy("api", http => Choose(
                http.RequestServices, http.Request.Query["key"]!, int.Parse(http.Request.Query["limit"]!, CultureInfo.InvariantCulture)));
        });

        WebApplication application = builder.Build();
        application.UseRateLimiter().UseOutputCache();
        application.MapGet("/limited", static () => Admitted).RequireRateLimiting("api");
        application.MapGet("/page", static () => $"{Guid.NewGuid()}").CacheOutput(static page => page.Tag("pages"));
        application.MapGet("/evict", static (IOutputCacheStore pages) => pages.EvictByTagAsync("pages", CancellationToken.None));
        application.MapGet("/compiled", static () => JitInfo.GetCompiledMethodCount());
        application.MapGet("/heap", static () => GC.GetTotalMemory(forceFullCollection: true));

        // As in the middleware, a partitioned limiter keeps the limiter of each key until that is idle.
        PartitionedRateLimiter<string> flooded = PartitionedRateLimiter.Create<string, string>(key => Choose(application.Services, key, 10));
        application.Lifetime.ApplicationStopped.Register(flooded.Dispose);
        application.MapGet("/flood", (string name, int keys) =>
            SessionServer.RepeatAsync(64, double.MaxValue, number => flooded.AcquireAsync($"{name}-{number}").AsTask(), keys));
        return application;

        RateLimitPartition<string> Choose(IServiceProvider services, string key, int limit) => redis is null
            ? NodeGroupsRateLimitPartition.GetFixedWindowLimiter(services, key, limit, s_window)
            : RedisRateLimitPartition.GetFixedWindowRateLimiter(
                key, _ => new RedisFixedWindowRateLimiterOptions { ConnectionMultiplexerFactory = () => redis, PermitLimit = limit, Window = s_window });
    }
}
