// The application of the trial "services". It offers the service "catalog", calls it, and has a rate limit. It also
// compiles against the newest release.
//   --OnlyCalls true   offers nothing
using System.Diagnostics;
using NodeGroups;

const int Threads = 8;
WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups")).AddNodeGroupsRateLimiting();
builder.Services.AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider();
builder.Services.AddHttpClient("catalog", static client => client.BaseAddress = new Uri("http://catalog")).AddServiceDiscovery().RemoveAllLoggers();
builder.Services.AddRateLimiter(static limits => limits.AddPolicy("api", static http =>
    NodeGroupsRateLimitPartition.GetFixedWindowLimiter(http.RequestServices, http.Request.Query["key"]!, 10, TimeSpan.FromHours(1))));
if (!builder.Configuration.GetValue<bool>("OnlyCalls"))
{
    builder.Services.AddNodeGroupsServiceEndpoint("catalog");

    // With a fixed number of threads, the trial knows how many requests an instance can answer.
    ThreadPool.SetMinThreads(Threads, Threads);
    ThreadPool.SetMaxThreads(Threads, Threads);
}

await using WebApplication app = builder.Build();
HttpClient catalog = app.Services.GetRequiredService<IHttpClientFactory>().CreateClient("catalog");
long busyUntil = 0;
app.UseRateLimiter();
app.MapGet("/limited", static () => "admitted").RequireRateLimiting("api");
app.MapGet("/name", static (INode node) => node.Name);
app.MapGet("/work", (int milliseconds) => Thread.Sleep(Stopwatch.GetTimestamp() < Volatile.Read(ref busyUntil) ? 2 * milliseconds : milliseconds));
app.MapGet("/be-busy", (int seconds) => Volatile.Write(ref busyUntil, Stopwatch.GetTimestamp() + (seconds * Stopwatch.Frequency)));
app.MapGet("/call/{path}", (HttpRequest request, string path) => catalog.GetStringAsync(new Uri(path + request.QueryString, UriKind.Relative)));
await app.RunAsync();
