using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Campaign;

/// <summary>The sessions of an instance, if the application has the distributed cache. Only a sick instance may refuse
/// a request.</summary>
internal sealed class ShopSessions(Shop shop, INode node, IDistributedCache? cache = null)
{
    private bool IsCutOff => shop.Ward.IsCutOff(node.Id);

    private bool MayRefuse => shop.Ward.IsSick(node.Id) || shop.Ward.WasDeserted;

    public async Task ServeAsync()
    {
        if (cache is null)
        {
            return;
        }

        await ReadAsync();
        TimeSpan start = shop.Now;
        try
        {
            await shop.Sessions.WriteAsync(cache, shop.Referee.Choose(SessionRule.Keys), () => IsCutOff);
        }
        catch (TimeoutException) when (MayRefuse)
        {
            // The rule knows that the write may still take effect.
        }

        if (shop.HadCutSince(start))
        {
            shop.Sessions.Excuse();
        }
    }

    public async Task ReadAsync()
    {
        if (cache is null || shop.HadCutSince(shop.Now))
        {
            return;
        }

        try
        {
            await shop.Sessions.ReadAllAsync(node.Name, cache, () => IsCutOff);
        }
        catch (TimeoutException) when (MayRefuse)
        {
            // No answer is better than an old one.
        }
    }
}
