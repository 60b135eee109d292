using System.Diagnostics;
using Cluster.Reports;

namespace Cluster.Phases;

/// <summary>Measures the time from the end of the launch until every node sees all others in its groups.</summary>
internal static class ConvergePhase
{
    public static async Task<ConvergeReport> RunAsync(RunContext context, CancellationToken cancellationToken)
    {
        int count = context.Nodes.Count;
        string tags = context.Arguments.Tags ? " and its tag" : "";
        using IDisposable step = context.Log.Begin($"Waiting until every node sees every other{tags}");
        long start = Stopwatch.GetTimestamp();
        int converged = 0;
        await PhaseTimeout.RunAsync(
            TimeSpan.FromSeconds(Math.Max(60, count / 5)),
            token => Task.WhenAll(context.Nodes.Select(node => WaitAsync(node, token))),
            cancellationToken);
        double elapsed = Statistics.MillisecondsSince(start);
        context.Log.Done($"every node knew all the others after {elapsed:F0} ms more");
        return new ConvergeReport(Statistics.Round(elapsed));

        async Task WaitAsync(Nodes.NodeHandle node, CancellationToken token)
        {
            await node.WaitForMembersAsync(count, token);
            context.Log.Progress(Interlocked.Increment(ref converged), count);
        }
    }
}
