using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Tool.Tests;

/// <summary>The instance <c>shop</c>, with the cron job <c>invoices</c>, which is due only on leap days.</summary>
internal static class CronShop
{
    /// <summary>Starts the instance, and waits until the seed node has the job's progress.</summary>
    public static async Task<IHost> StartAsync(INode seed, Func<DateTimeOffset, Task> run)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(new Invoices(run)).AddNodeGroups(options =>
        {
            options.Name = "shop";
            options.Membership = TolerantOptions.Local().Membership;
            options.Seeds.Add(seed.Address);
        });
        builder.Services.AddNodeGroupsCronJob(
            "invoices",
            "0 2 29 2 *",
            TimeZoneInfo.Utc,
            static (Invoices invoices, DateTimeOffset due, CancellationToken _) => invoices.Run(due));
        IHost host = builder.Build();
        await host.StartAsync();
        await UntilProgressAsync(seed, "schedule");
        return host;
    }

    public static async Task UntilProgressAsync(INode node, string text)
    {
        ISharedValues<JsonElement> progress =
            await node.All.GetValuesAsync(ValueMap.Create<JsonElement>("cron-jobs"));
        await progress.WatchAsync()
            .FirstAsync(change => change.Value.GetRawText().Contains(text, StringComparison.Ordinal));
    }

    private sealed record Invoices(Func<DateTimeOffset, Task> Run);
}
