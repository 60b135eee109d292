using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Conventions.Tests;

/// <summary>Makes the instrument of cron jobs measure.</summary>
internal static class CronMeasurements
{
    public static async Task MakeAsync(MetricRecorder recorder)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddNodeGroups(static options => options.TransportFactory = new InMemoryNetwork());
        builder.Services.AddNodeGroupsCronJob<INode>("tick", "* * * * * *", TimeZoneInfo.Utc, static (_, _, _) => Task.CompletedTask);
        using IHost host = builder.Build();
        await host.StartAsync();
        await recorder.WaitForAsync("nodegroups.cron.runs", NodeGroupsTelemetry.NodeTag);
        await host.StopAsync();
    }
}
