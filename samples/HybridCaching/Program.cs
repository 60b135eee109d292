// Removes a changed price from the HybridCache of all instances, by its key and by a tag:
// docs/caches.md. Expected output:
//   At first, tea costs 3 on web-1 and 3 on web-2, after 2 queries.
//   After the removal, tea costs 4 on web-2.
//   After the tag, tea costs 5 on web-2.
using Microsoft.Extensions.Caching.Hybrid;
using NodeGroups;

// These stand for the database that all instances share.
int price = 3;
int queries = 0;

using IHost web1 = await StartAsync("--NodeGroups:Name=web-1");
NodeAddress seed = web1.Services.GetRequiredService<INode>().Address;
using IHost web2 = await StartAsync("--NodeGroups:Name=web-2", $"--NodeGroups:Seeds={seed}");
HybridCache cache1 = web1.Services.GetRequiredService<HybridCache>();
HybridCache cache2 = web2.Services.GetRequiredService<HybridCache>();

await GetPriceAsync(cache1);
await GetPriceAsync(cache2);
Console.WriteLine($"At first, tea costs {await GetPriceAsync(cache1)} on web-1 "
    + $"and {await GetPriceAsync(cache2)} on web-2, after {queries} queries.");

// Change the database first, then remove the entry on any instance.
price = 4;
await cache1.RemoveAsync("price:tea");
Console.WriteLine($"After the removal, tea costs {await WaitForChangeAsync(cache2, 3)} on web-2.");

price = 5;
await cache1.RemoveByTagAsync("prices");
Console.WriteLine($"After the tag, tea costs {await WaitForChangeAsync(cache2, 4)} on web-2.");

await web2.StopAsync();
await web1.StopAsync();

static async Task<IHost> StartAsync(params string[] settings)
{
    HostApplicationBuilder builder = Host.CreateApplicationBuilder(settings);
    builder.Logging.ClearProviders();

    // These two lines are all that an application needs.
    builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
    builder.Services.AddHybridCache().AddNodeGroups();

    IHost host = builder.Build();
    await host.StartAsync();
    return host;
}

ValueTask<int> GetPriceAsync(HybridCache cache) => cache.GetOrCreateAsync(
    "price:tea",
    _ =>
    {
        queries++;
        return ValueTask.FromResult(price);
    },
    tags: ["prices"]);

// A removal needs a moment to arrive. An application does not wait for it.
async Task<int> WaitForChangeAsync(HybridCache cache, int old)
{
    while (await GetPriceAsync(cache) == old)
    {
        await Task.Delay(10);
    }

    return await GetPriceAsync(cache);
}
