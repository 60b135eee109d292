// Runs two instances with every integration on Microsoft.Extensions 11, and uses each integration once. The release check
// compiles it natively. It prints a line for each, and "All work." at its end. With an address as its argument, both
// join the node there, which may be of an earlier release. With "serve" and settings, it runs one instance for the system
// test "restarts".
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json;
using EveryIntegration;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Options;
using NodeGroups;
using NodeGroups.Values;
using ZiggyCreatures.Caching.Fusion;

if (args is ["serve", .. string[] settings])
{
    await OrderSite.RunAsync(settings);
    return;
}

// A migration job neither runs its host nor disposes it.
if (args is [string job, string seed])
{
    IServiceProvider services = Instance.Build([$"--NodeGroups:Seeds={seed}"]).Services;
    await (job == "remove"
        ? services.GetRequiredService<IFusionCache>().RemoveAsync("job").AsTask()
        : services.GetRequiredService<IHubContext<NewsHub>>().Clients.All.SendAsync("News", "job"));
    return;
}

using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2));
long hubMessages = 0;
using MeterListener metrics = new();
metrics.InstrumentPublished = static (instrument, listener) =>
{
    if (instrument.Name == "nodegroups.signalr.received")
    {
        listener.EnableMeasurementEvents(instrument);
    }
};
metrics.SetMeasurementEventCallback<long>((_, count, _, _) => Interlocked.Add(ref hubMessages, count));
metrics.Start();

await using WebApplication first = Instance.Build([.. args.Select(static address => $"--NodeGroups:Seeds={address}")]);
await first.StartAsync(limit.Token);
INode node = Get<INode>(first);
await using WebApplication second = Instance.Build([$"--NodeGroups:Seeds={node.Address}"]);
await second.StartAsync(limit.Token);
await node.All.WaitForMembersAsync(2 + args.Length, limit.Token);

GroupReply<string> replies = await node.All.CallAllAsync(Instance.Greet, "Ada", limit.Token);
await ExpectAsync("handler", () => replies.Count(static reply => reply is { HasValue: true, Value: "Hello Ada" }) == 2);

await WholeValues.CheckAsync(node);

await node.All.GossipAsync(Instance.News, "Lunch", limit.Token);
await ExpectAsync("subscriber", () => Get<Inbox>(second).Texts.Contains("Lunch"));

await Get<IDistributedCache>(first).SetStringAsync("session", "Ada", limit.Token);
await ExpectAsync("distributed cache", () => Get<IDistributedCache>(second).GetString("session") == "Ada");

await ReadHybridAsync("old");
await Get<HybridCache>(first).RemoveAsync("price", limit.Token);
await ExpectLaterAsync("HybridCache", async () => await ReadHybridAsync("new") == "new");

await Get<IFusionCache>(second).SetAsync("price", "old", token: limit.Token);
await Get<IFusionCache>(first).RemoveAsync("price", token: limit.Token);
await ExpectAsync("FusionCache", () => !Get<IFusionCache>(second).TryGet<string>("price").HasValue);

await Get<IHubContext<NewsHub>>(first).Clients.All.SendAsync("News", "Lunch", limit.Token);
await ExpectAsync("SignalR", () => Interlocked.Read(ref hubMessages) == 1);

await (await node.All.GetValuesAsync(SharedConfiguration.Map, limit.Token)).SetAsync("Limits:Orders", JsonElement.Parse("7"), limit.Token);
await ExpectAsync("shared configuration", () => Get<IOptionsMonitor<Limits>>(second).CurrentValue.Orders == 7);
await ExpectAsync("asynchronous validators", () => (Get<IOptions<Mail>>(second).Value.Server, Get<IOptions<Archive>>(second).Value.Folder) == ("smtp", "old"));

using HttpClient client = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(second.Urls.First()) };
await ExpectLaterAsync("health checks", async () => await client.GetStringAsync(new Uri("health", UriKind.Relative), limit.Token) == "Healthy");

await Get<IOutputCacheStore>(second).SetAsync("page", [1], ["prices"], TimeSpan.FromHours(1), limit.Token);
await Get<IOutputCacheStore>(first).EvictByTagAsync("prices", limit.Token);
await ExpectLaterAsync("output cache", async () => await Get<IOutputCacheStore>(second).GetAsync("page", limit.Token) is null);

using HttpClient shop = Get<IHttpClientFactory>(second).CreateClient("shop");
await ExpectLaterAsync("service discovery", async () => await shop.GetStringAsync(new Uri("http://shop/once"), limit.Token) == "");
await ExpectLaterAsync("rate limit", async () => !(await client.GetAsync(new Uri("once", UriKind.Relative), limit.Token)).IsSuccessStatusCode);

using (await Get<IHolders>(first).TryHoldAsync("jobs/7", limit.Token))
{
    await ExpectLaterAsync("routing", async () => await client.GetStringAsync(new Uri("jobs/007", UriKind.Relative), limit.Token) == $"{node.Id}");
}

await ExpectAsync("cron job", () => Get<Inbox>(first).Texts.Concat(Get<Inbox>(second).Texts).Contains("tick"));

await Get<IFusionCache>(second).SetAsync("job", "old", token: limit.Token);
await RunJobAsync("remove");
await ExpectAsync("job with a cache", () => !Get<IFusionCache>(second).TryGet<string>("job").HasValue);
await RunJobAsync("send");
await ExpectAsync("job with a hub", () => Interlocked.Read(ref hubMessages) == 3);

await second.StopAsync(limit.Token);
await first.StopAsync(limit.Token);
Console.WriteLine("All work.");

static T Get<T>(WebApplication app)
    where T : notnull => app.Services.GetRequiredService<T>();

ValueTask<string> ReadHybridAsync(string value) =>
    Get<HybridCache>(second).GetOrCreateAsync("price", _ => ValueTask.FromResult(value), cancellationToken: limit.Token);

Task ExpectAsync(string what, Func<bool> works) => ExpectLaterAsync(what, () => Task.FromResult(works()));

async Task ExpectLaterAsync(string what, Func<Task<bool>> works)
{
    Console.Write($"{what}: ");
    while (!await works())
    {
        await Task.Delay(10, limit.Token);
    }

    Console.WriteLine("ok");
}

async Task RunJobAsync(string name)
{
    await using IAsyncEnumerator<GroupViewChange> changes = node.All.WatchAsync(limit.Token).GetAsyncEnumerator(limit.Token);
    await changes.MoveNextAsync();
    using Process process = Process.Start(Environment.ProcessPath!, [name, node.Address.ToString()]);
    do
    {
        await changes.MoveNextAsync();
    }
    while (changes.Current is { Left.Count: 0, Failed.Count: 0 });

    await process.WaitForExitAsync(limit.Token);
    if (process.ExitCode != 0 || changes.Current.Failed.Count > 0)
    {
        throw new InvalidOperationException($"The job '{name}' has not left the cluster in order.");
    }
}
