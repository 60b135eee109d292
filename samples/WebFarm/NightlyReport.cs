using Microsoft.EntityFrameworkCore;

namespace WebFarm;

/// <summary>Writes one report for each day that has ended, also if the job moves at midnight.</summary>
internal sealed class NightlyReport(ShopContext database, TimeProvider clock) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using PeriodicTimer minutes = new(TimeSpan.FromMinutes(1), clock);
        do
        {
            DateOnly today = DateOnly.FromDateTime(clock.GetUtcNow().UtcDateTime);
            DateOnly? last = await database.Reports.MaxAsync(report => (DateOnly?)report.Day, stoppingToken);
            for (DateOnly day = last?.AddDays(1) ?? today.AddDays(-1); day < today; day = day.AddDays(1))
            {
                // The day is the table's key, so the database refuses a second run with all that it has changed.
                int orders = await database.Orders.CountAsync(order => order.Day == day, stoppingToken);
                database.Reports.Add(new Report(day, orders));
                await database.SaveChangesAsync(stoppingToken);
            }
        }
        while (await minutes.WaitForNextTickAsync(stoppingToken));
    }
}
