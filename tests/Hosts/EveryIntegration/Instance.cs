using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.SignalR;
using NodeGroups;
using ZiggyCreatures.Caching.Fusion;

namespace EveryIntegration;

/// <summary>A web application with every line that the manual offers.</summary>
internal static class Instance
{
    public static RpcMethod<string, string> Greet { get; } = RpcMethod.Create("greet", Json.Default.String, Json.Default.String);

    public static Topic<string> News { get; } = Topic.Create("news", Json.Default.String);

    public static WebApplication Build(string[] arguments, Action<IServiceCollection>? addServices = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0", "--Mail:Server=smtp", .. arguments]);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        IServiceCollection services = builder.Services;

        // Microsoft.Extensions 11 can validate options asynchronously. One type comes before our line, and one after it.
        services.AddOptions<Mail>().Bind(builder.Configuration.GetSection("Mail"))
            .Validate(static (mail, _) => Task.FromResult(mail.Server.Length > 0), "No server.").ValidateOnStart();
        builder.AddSharedConfiguration("Limits");
        services.AddOptions<Archive>().Configure(static archive => archive.Folder = "old")
            .Validate(static (archive, _) => Task.FromResult(archive.Folder.Length > 0), "No folder.").ValidateOnStart();
        services.AddOptions<Limits>().Bind(builder.Configuration.GetSection("Limits")).ValidateOnStart();

        services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
        services.AddNodeGroupsDistributedCache();
        services.AddNodeGroupsOutputCache().AddNodeGroupsRateLimiting().AddRateLimiter(static limits => limits.AddPolicy(
            "once", static http => NodeGroupsRateLimitPartition.GetFixedWindowLimiter(http.RequestServices, "once", 1, TimeSpan.FromHours(1))));
        services.AddNodeGroupsServiceEndpoint("shop").AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider();
        services.AddHttpClient("shop").AddServiceDiscovery().UseSocketsHttpHandler(static (handler, _) => handler.UseProxy = false);
        services.AddHealthChecks().AddNodeGroups();
        services.AddHybridCache().AddNodeGroups();
        services.AddFusionCache().WithNodeGroupsBackplane(static options => options.InvalidateOnSet = false);
        services.AddSignalR().AddJsonProtocol(static json => json.PayloadSerializerOptions.TypeInfoResolver = Json.Default).AddNodeGroups();
        services.AddNodeGroupsRouting().AddSingleton<Inbox>();
        services.AddNodeGroupsCronJob("tick", "* * * * * *", TimeZoneInfo.Utc, static (Inbox inbox, DateTimeOffset _, CancellationToken _) => inbox.AddAsync("tick"));
        services.AddNodeGroupsHandler(Greet, static (Inbox _, string name) => $"Hello {name}");
        services.AddNodeGroupsSubscriber(News, static (Inbox inbox, Rumor<string> news, CancellationToken _) => inbox.AddAsync(news.Value));
        addServices?.Invoke(services);

        WebApplication app = builder.Build();
        app.UseRateLimiter();
        app.MapGet("/once", static _ => Task.CompletedTask).RequireRateLimiting("once");
        app.MapGet("/jobs/{id:int}", static http => http.Response.WriteAsync($"{http.RequestServices.GetRequiredService<INode>().Id}"))
            .RouteToHolder("jobs/{id}");
        app.MapHub<NewsHub>("/news");
        app.MapHealthChecks("/health");
        app.MapNodeGroups("/cluster");
        return app;
    }
}

internal sealed class Inbox
{
    public ConcurrentQueue<string> Texts { get; } = new();

    public Task AddAsync(string text)
    {
        Texts.Enqueue(text);
        return Task.CompletedTask;
    }
}

internal sealed class Mail
{
    public string Server { get; set; } = "";
}

internal sealed class Archive
{
    public string Folder { get; set; } = "";
}

internal sealed class Limits
{
    public int Orders { get; set; }
}

internal sealed class NewsHub : Hub;

[JsonSerializable(typeof(long))]
[JsonSerializable(typeof(string))]
internal sealed partial class Json : JsonSerializerContext;
