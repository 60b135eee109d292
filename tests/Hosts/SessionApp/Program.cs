// The application of the trials "sick", "full" and "memory". Its users count in their sessions, two of its pages make it
// sick, one fills its cache, and others run an import or a burst of calls. It also compiles against the newest
// release.
//   --Folder FOLDER    a folder of all instances, for the keys of the cookies
//   --Redis ADDRESS    keeps the sessions in Redis, and has no node
//   --WithoutCache true has a node without the distributed cache
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using NodeGroups;
using NodeGroups.SessionApp;

WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.Services.AddSession();
builder.Services.AddDataProtection().PersistKeysToFileSystem(new DirectoryInfo(builder.Configuration["Folder"]!));
if (builder.Configuration["Redis"] is { } redis)
{
    builder.Services.AddStackExchangeRedisCache(options => options.Configuration = redis);
}
else if (builder.Configuration.GetValue<bool>("WithoutCache"))
{
    builder.Services.AddDistributedMemoryCache().AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
}
else
{
    builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups")).AddNodeGroupsDistributedCache();
}

await using WebApplication app = builder.Build();
app.UseWhen(static http => http.Request.Path == "/count", static pages => pages.UseSession());
app.MapGet("/count", static async (HttpRequest request) =>
{
    ISession session = request.HttpContext.Session;
    await session.LoadAsync();
    int count = session.GetInt32("count").GetValueOrDefault() + 1;
    session.SetInt32("count", count);
    await session.CommitAsync();
    return count;
});
app.MapGet("/ticket", static async (IDistributedCache cache) => await cache.GetAsync("ticket") is not null);
app.MapGet("/sign-in", static (IDistributedCache cache) => cache.SetAsync("ticket", [1]));
app.MapGet("/sign-out", static (IDistributedCache cache) => cache.RemoveAsync("ticket"));
app.MapGet("/tickets/{user}", static async (IDistributedCache cache, string user) => await cache.GetAsync($"ticket-{user}") is not null);
app.MapGet("/tickets/{user}/issue", static (IDistributedCache cache, string user) =>
    cache.SetAsync($"ticket-{user}", new byte[1000], new DistributedCacheEntryOptions().SetAbsoluteExpiration(TimeSpan.FromDays(14))));
app.MapGet("/cache-pages", static async (IDistributedCache cache, int count, int bytes) =>
{
    for (int i = 0; i < count; i++)
    {
        await cache.SetAsync($"page-{Guid.NewGuid()}", new byte[bytes]);
    }
});
app.MapGet("/block", static (int milliseconds) => Thread.Sleep(milliseconds));
app.MapGet("/exhaust", Heap.ExhaustAsync);
app.MapGet("/heap/watch", HeapWatch.Start);
app.MapGet("/heap/live-percent", static () => HeapWatch.LivePercent);
Import.Map(app);
Pictures.Map(app);
await app.RunAsync();
