using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Conventions.Tests;

/// <summary>Makes every instrument of the SignalR backplane measure once, through the class that owns them.</summary>
internal static class HubMeasurements
{
    public static void Make(INode node)
    {
        using Meter meter = new(NodeGroupsTelemetry.SourceName);
        Type type = Assembly.Load("NodeGroups.SignalR").GetType("NodeGroups.SignalR.HubDiagnostics", throwOnError: true)!;
        object report = Activator.CreateInstance(type, "chat", node, NullLogger.Instance, meter)!;
        type.GetMethod("OnSent")!.Invoke(report, [1, 1]);
        type.GetMethod("OnReceived")!.Invoke(report, []);
        type.GetMethod("OnSentAfterStop")!.Invoke(report, []);
    }
}
