using System.Diagnostics;
using Cluster.Nodes;
using Cluster.Reports;

namespace Cluster.Phases;

/// <summary>Starts further nodes at once, and waits until old and new ones all see each other.</summary>
internal static class JoinPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    public static async Task<JoinReport?> RunAsync(RunContext context, CancellationToken cancellationToken)
    {
        int count = context.Arguments.Join;
        if (count == 0)
        {
            return null;
        }

        int total = context.Nodes.Count + count;
        using IDisposable step = context.Log.Begin($"Adding {count} nodes to {context.Nodes.Count}");
        long start = Stopwatch.GetTimestamp();
        await PhaseTimeout.RunAsync(Limit, JoinAsync, cancellationToken);
        double elapsed = Statistics.MillisecondsSince(start);
        context.Log.Done($"{count} more nodes, known to all {total} after {elapsed:F0} ms");
        return new JoinReport(count, Statistics.Round(elapsed));

        async Task JoinAsync(CancellationToken token)
        {
            InProcessNode seed = (InProcessNode)context.Nodes[0];
            await Task.WhenAll(Enumerable.Range(context.Arguments.Nodes, count)
                .Select(index => LaunchPhase.StartNodeAsync(context, index, seed.Address, token)));
            await Task.WhenAll(context.Nodes.Select(node => node.WaitForMembersAsync(total, token)));
        }
    }
}
