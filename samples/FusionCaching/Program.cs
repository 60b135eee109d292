// Gives FusionCache a backplane without a server, through which one instance removes and clears for all:
// docs/caches.md. Expected output:
//   At first, web-2 has the stock 20.
//   After the removal, web-2 has the stock 19.
//   After clearing, web-2 has the stock 0.
using NodeGroups;
using ZiggyCreatures.Caching.Fusion;

// This stands for the database that all instances share.
int stock = 20;

using IHost first = CreateInstance("web-1", seeds: []);
await first.StartAsync();
using IHost second = CreateInstance("web-2", seeds: [first.Services.GetRequiredService<INode>().Address]);
await second.StartAsync();

IFusionCache here = first.Services.GetRequiredService<IFusionCache>();
IFusionCache there = second.Services.GetRequiredService<IFusionCache>();
await ShowAsync("At first");

// Change the database first, then remove the entry on any instance.
stock = 19;
await here.RemoveAsync("stock:tea");
await ShowAsync("After the removal");

stock = 0;
await here.ClearAsync();
await ShowAsync("After clearing");

await Task.WhenAll(first.StopAsync(), second.StopAsync());

static IHost CreateInstance(string name, List<NodeAddress> seeds)
{
    HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
    builder.Services.AddNodeGroups(options =>
    {
        options.Name = name;
        seeds.ForEach(options.Seeds.Add);
    });

    // This cache has no second level. With one, leave InvalidateOnSet as it is.
    builder.Services.AddFusionCache()
        .WithDefaultEntryOptions(options => options.Duration = TimeSpan.FromHours(1))
        .WithNodeGroupsBackplane(options => options.InvalidateOnSet = false);
    return builder.Build();
}

// A notice needs a moment to arrive, so this demonstration reads until it has.
async Task ShowAsync(string when)
{
    int cached;
    while ((cached = await there.GetOrSetAsync("stock:tea", _ => Task.FromResult(stock))) != stock)
    {
        await Task.Delay(10);
    }

    Console.WriteLine($"{when}, web-2 has the stock {cached}.");
}
