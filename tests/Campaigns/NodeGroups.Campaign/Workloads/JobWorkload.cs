using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>The job on one instance. It heeds its token, and completes only if it is left alone for a while.</summary>
internal sealed class ShopJob(Shop shop, ShopInstance instance, TimeProvider clock) : BackgroundService
{
    private const int SecondsToComplete = 40;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        shop.Workers.Add(instance);
        try
        {
            for (int second = 1; ; second++)
            {
                if (shop.Workers.Count(one => !shop.Ward.IsSick(one.Node.Id)) > 1 && !shop.HadFaultSince(shop.Now))
                {
                    shop.Referee.Report($"The job runs on {string.Join(" and ", shop.Workers)}, without a fault.");
                }

                await Task.Delay(TimeSpan.FromSeconds(1), clock, stoppingToken);
                if (instance.Node.Address == shop.SickAddress)
                {
                    throw new IOException("The database cannot be reached.");
                }

                if (second % SecondsToComplete == 0)
                {
                    shop.CompletedJobs++;
                }
            }
        }
        finally
        {
            await Task.Delay(shop.Referee.Draw(0, 3), clock, CancellationToken.None);
            shop.Workers.Remove(instance);
        }
    }
}
