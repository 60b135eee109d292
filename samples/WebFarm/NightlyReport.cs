using Microsoft.EntityFrameworkCore;

namespace WebFarm;

/// <summary>Writes one report for each day that has ended.</summary>
internal sealed class NightlyReport(ShopContext database)
{
    public async Task WriteAsync(DateTimeOffset due, CancellationToken stop)
    {
        // Continuing after the last report makes a repeated run harmless, and covers nights without an instance.
        DateOnly today = DateOnly.FromDateTime(due.Date);
        DateOnly? last = await database.Reports.MaxAsync(report => (DateOnly?)report.Day, stop);
        for (DateOnly day = last?.AddDays(1) ?? today.AddDays(-1); day < today; day = day.AddDays(1))
        {
            // The day is the table's key, so the database refuses a concurrent run with all that it has changed.
            int orders = await database.Orders.CountAsync(order => order.Day == day, stop);
            database.Reports.Add(new Report(day, orders));
            await database.SaveChangesAsync(stop);
        }
    }
}
