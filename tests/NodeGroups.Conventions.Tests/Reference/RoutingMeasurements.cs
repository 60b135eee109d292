using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Conventions.Tests;

/// <summary>Makes every instrument of routing measure once, the counters through the class that owns them.</summary>
internal static class RoutingMeasurements
{
    public static async Task MakeAsync(MetricRecorder recorder)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddNodeGroups(static options => options.TransportFactory = new InMemoryNetwork()).AddNodeGroupsRouting();
        using IHost host = builder.Build();
        await host.StartAsync();
        Type parts = Packages.AspNetCore.GetType("NodeGroups.Routing.RoutingParts", throwOnError: true)!;
        object diagnostics = parts.GetProperty("Diagnostics")!.GetValue(host.Services.GetRequiredService(parts))!;
        diagnostics.GetType().GetMethod("OnUnavailable")!.Invoke(diagnostics, [""]);
        diagnostics.GetType().GetMethod("OnKeyLost")!.Invoke(diagnostics, []);
        diagnostics.GetType().GetMethod("OnKeyEvicted")!.Invoke(diagnostics, []);
        recorder.Observe();
        await host.StopAsync();
    }
}
