using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Users of one instance whose requests are so frequent that a stale session is read.</summary>
internal sealed class BusyUsers(Shop shop, INode node, ShopSessions sessions, TimeProvider clock) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        RepeatAsync(sessions.ServeAsync, 2, stoppingToken), RepeatAsync(sessions.ReadAsync, 1, stoppingToken));

    private async Task RepeatAsync(Func<Task> request, double longestPause, CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(shop.Referee.Draw(0.01, longestPause), clock, stopping);
            try
            {
                await (shop.HasLoad ? request() : Task.CompletedTask);
            }
            catch (Exception exception)
            {
                shop.Referee.Report($"A request of {node.Name} has failed: {exception}");
            }
        }
    }
}
