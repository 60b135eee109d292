using System.CommandLine;
using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace NodeGroups.Benchmarks.Sessions;

/// <summary>A web application with sessions, whose other endpoints put load on its cache. It takes its settings from
/// the environment, prints its address, and ends with its input or at a signal.</summary>
internal static class SessionServer
{
    public const string Name = "session-server";
    public const string RedisVariable = "SESSIONS_REDIS";
    public const string CertificateVariable = "SESSIONS_REDIS_CERTIFICATE";
    public const int ValueBytes = 1024;

    private static readonly DistributedCacheEntryOptions s_options = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };
    private static readonly byte[] s_value = new byte[ValueBytes];

    public static Command Create() => Create(Name, "sessions", Build);

    public static Command Create(string name, string benchmark, Func<WebApplication> build)
    {
        Command command = new(name, $"Runs a server for the command {benchmark}.") { Hidden = true };
        command.SetAction(_ =>
        {
            using WebApplication application = build();
            application.Start();
            Console.WriteLine(application.Urls.First());
            Thread watch = new(() =>
            {
                Console.In.ReadToEnd();
                application.Lifetime.StopApplication();
            });
            watch.IsBackground = true;
            watch.Start();
            application.WaitForShutdown();
        });
        return command;
    }

    /// <summary>Makes numbered calls until their time or their number is over.</summary>
    /// <returns>The calls a second.</returns>
    public static async Task<double> RepeatAsync(int callers, double seconds, Func<long, Task> call, long most = long.MaxValue)
    {
        long count = 0;
        Stopwatch time = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Task.Run(async () =>
        {
            while (time.Elapsed.TotalSeconds < seconds && Interlocked.Increment(ref count) is var number && number <= most)
            {
                await call(number);
                if (number % 256 == 0)
                {
                    // A caller whose calls never wait would keep its thread, as no request does.
                    await Task.Yield();
                }
            }
        })));
        return Math.Min(count, most) / time.Elapsed.TotalSeconds;
    }

    private static WebApplication Build()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSession();
        if (builder.Configuration[RedisVariable] is { } redis)
        {
            ConfigurationOptions connection = ConfigurationOptions.Parse(redis);
            if (builder.Configuration[CertificateVariable] is { } certificateFile)
            {
                connection.Ssl = true;
                connection.TrustIssuer(certificateFile);
            }

            builder.Services.AddStackExchangeRedisCache(options => options.ConfigurationOptions = connection);
        }
        else
        {
            builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"))
                .AddNodeGroupsDistributedCache(static cache => cache.KeepOnDiskFor = TimeSpan.FromMinutes(15));
        }

        WebApplication application = builder.Build();
        IDistributedCache cache = application.Services.GetRequiredService<IDistributedCache>();
        application.UseSession();
        application.MapGet("/begin", static (HttpContext http) => http.Session.Set("basket", s_value));
        application.MapGet("/page", static async (HttpRequest request) =>
        {
            await request.HttpContext.Session.LoadAsync();
            return request.HttpContext.Session.Get("basket")!.Length;
        });
        application.MapGet("/change", static async (HttpRequest request) =>
        {
            // The middleware saves the session before the response ends. An explicit commit would add a refresh.
            ISession session = request.HttpContext.Session;
            await session.LoadAsync();
            byte[] basket = session.Get("basket") ?? throw new InvalidOperationException("A session is missing.");
            session.Set("basket", basket);
        });
        application.MapGet("/fill", (int keys) => RepeatAsync(64, double.MaxValue, number => SetAsync(number % keys), keys));
        application.MapGet("/write", (int callers, double seconds, int keys) =>
            RepeatAsync(callers, seconds, number => SetAsync(number % keys)));
        application.MapGet("/read", (int callers, double seconds, int keys) => RepeatAsync(callers, seconds, number => GetAsync(number % keys)));
        application.MapGet("/check", (int keys) => RepeatAsync(64, double.MaxValue, number => GetAsync(number % keys), keys));
        application.MapGet("/heap", static () => GC.GetTotalMemory(forceFullCollection: true));
        return application;

        Task SetAsync(long key) => cache.SetAsync($"key{key}", s_value, s_options);

        async Task GetAsync(long key) => _ = await cache.GetAsync($"key{key}") ?? throw new InvalidOperationException("An entry is missing.");
    }
}
