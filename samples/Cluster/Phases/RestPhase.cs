using System.Diagnostics;
using Cluster.Nodes;
using Cluster.Reports;

namespace Cluster.Phases;

/// <summary>
/// Measures the connections, traffic, memory and CPU time of idle nodes, which only probe each other.
/// </summary>
internal static class RestPhase
{
    /// <summary>The time in which the nodes find their neighbours, and then close the other connections.</summary>
    private const int SettleSeconds = 40;

    public static async Task<RestReport?> RunAsync(RunContext context, CancellationToken cancellationToken)
    {
        int seconds = context.Arguments.RestSeconds;
        if (seconds == 0)
        {
            return null;
        }

        await WaitAsync(context, "Waiting until the connections of the launch close", SettleSeconds, cancellationToken);
        long heap = GC.GetTotalMemory(forceFullCollection: false);
        NodeCounts[] before = await context.CountAsync(cancellationToken);
        (long start, TimeSpan used) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);
        await WaitAsync(context, "Measuring the idle nodes", seconds, cancellationToken);
        TimeSpan took = Stopwatch.GetElapsedTime(start);
        double cores = (Environment.CpuUsage.TotalTime - used) / took;
        NodeCounts[] after = await context.CountAsync(cancellationToken);
        NodeCounts spent = after.Zip(before, (now, then) => now - then).Aggregate((left, right) => left + right);
        bool isHere = context.Arguments.Mode == ClusterMode.InProcess;
        RestReport report = new(
            Math.Round(after.Average(node => node.Connections), 1),
            after.Max(node => node.Connections),
            spent.Dialled,
            Math.Round(spent.BytesSent / took.TotalSeconds / after.Length),
            isHere ? heap / after.Length >> 10 : null,
            isHere ? Environment.WorkingSet >> 20 : null,
            isHere ? Math.Round(100 * cores, 1) : null);
        context.Log.Done(
            $"an idle node has {report.Connections} connections and sends {report.BytesPerSecond} bytes per second");
        return report;
    }

    private static async Task WaitAsync(
        RunContext context, string title, int seconds, CancellationToken cancellationToken)
    {
        using IDisposable step = context.Log.Begin(title);
        for (int second = 1; second <= seconds; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            context.Log.Progress(second, seconds);
        }
    }
}
