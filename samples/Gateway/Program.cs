// A proxy that finds three instances of a catalog among the members, with no list of addresses: docs/service-discovery.md.
// The instances share a rate limit at /search, and evict their cached /prices together after a POST to that path.
//
// Expected output:
//   web-1 runs as process ...
//   web-2 runs as process ...
//   web-3 runs as process ...
//   Open http://127.0.0.1:... in two windows.
//   Enter 1, 2 or 3 to kill that instance, and again to start it anew. Enter d to replace all. Ctrl+C ends.
using Launching;
using Microsoft.AspNetCore.OutputCaching;
using NodeGroups;
using Yarp.ReverseProxy.Configuration;

if (args is [InstanceProcess.Command, .. string[] settings])
{
    await InstanceProcess.ServeAsync(BuildCatalog(settings));
    return;
}

WebApplicationBuilder front = Launcher.CreateFront(args);
front.Services.AddNodeGroups(node => node.Name = "proxy");
front.Services.AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider();
Dictionary<string, DestinationConfig> destinations = new() { ["any"] = new DestinationConfig { Address = "http://catalog" } };
front.Services.AddReverseProxy().AddServiceDiscoveryDestinationResolver().LoadFromMemory(
    [new RouteConfig { RouteId = "all", ClusterId = "catalog", Match = new RouteMatch { Path = "{**path}" } }],
    [new ClusterConfig { ClusterId = "catalog", Destinations = destinations }]);
await using WebApplication proxy = front.Build();
proxy.MapReverseProxy();

// The proxy's node is a seed node of all instances.
INode node = proxy.Services.GetRequiredService<INode>();
await node.EnsureStartedAsync();
await using Launcher launcher = new($"--NodeGroups:Seeds:9={node.Address}");
await launcher.RunAsync(proxy);

static WebApplication BuildCatalog(string[] settings)
{
    WebApplicationBuilder builder = WebApplication.CreateBuilder(settings);
    builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
    builder.Services.AddNodeGroupsServiceEndpoint("catalog");
    builder.Services.AddNodeGroupsOutputCache();
    builder.Services.AddNodeGroupsRateLimiting().AddRateLimiter(limits =>
    {
        limits.RejectionStatusCode = StatusCodes.Status429TooManyRequests;
        limits.AddPolicy("search", http => NodeGroupsRateLimitPartition.GetFixedWindowLimiter(
            http.RequestServices, key: $"search:{http.Request.Query["user"]}", permitLimit: 10, window: TimeSpan.FromMinutes(1)));
    });

    WebApplication catalog = builder.Build();
    catalog.UseRateLimiter().UseOutputCache();
    catalog.MapGet("/", (INode node) => $"{node.Name} has answered.");
    catalog.MapGet("/search", (INode node) => $"{node.Name} has found nothing.").RequireRateLimiting("search");
    catalog.MapGet("/prices", () => $"The prices of {DateTime.UtcNow:O}").CacheOutput(page => page.Tag("prices"));
    catalog.MapPost("/prices", (IOutputCacheStore pages, CancellationToken aborted) => pages.EvictByTagAsync("prices", aborted));
    return catalog;
}
