using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Tool.Tests;

/// <summary>An instance named <c>shop</c>, on loopback, whose distributed cache has two pages and a session.</summary>
internal sealed class CachingShop(ServiceProvider services) : IAsyncDisposable
{
    public IDistributedCache Cache => services.GetRequiredService<IDistributedCache>();

    public static async Task<CachingShop> StartAsync(INode seed, string cache = "default")
    {
        int members = seed.All.View.Members.Count + 1;
        CachingShop shop = new(new ServiceCollection()
            .AddNodeGroups(options =>
            {
                options.Name = "shop";
                options.Membership = TolerantOptions.Local().Membership;
                options.Seeds.Add(seed.Address);
            })
            .AddNodeGroupsDistributedCache(options => options.Name = cache)
            .BuildServiceProvider());
        foreach (string key in (string[])["pages:tea", "pages:milk", "session"])
        {
            await shop.Cache.SetStringAsync(key, "secret");
        }

        await seed.All.WaitForMembersAsync(members);
        return shop;
    }

    public ValueTask DisposeAsync() => services.DisposeAsync();
}
