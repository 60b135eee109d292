using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Campaign;

/// <summary>The sessions of an instance, if the application has the distributed cache.</summary>
internal sealed class ShopSessions(Shop shop, INode node, IDistributedCache? cache = null)
{
    public async Task ServeAsync()
    {
        if (cache is null)
        {
            return;
        }

        if (!shop.HadCutSince(shop.Now))
        {
            await shop.Sessions.ReadAllAsync(node.Name, cache);
        }

        TimeSpan start = shop.Now;
        await shop.Sessions.WriteAsync(cache, shop.Referee.Choose(SessionRule.Keys));
        if (shop.HadCutSince(start))
        {
            shop.Sessions.Excuse();
        }
    }
}
