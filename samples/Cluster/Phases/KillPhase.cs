using System.Diagnostics;
using Cluster.Nodes;
using Cluster.Reports;
using NodeGroups;

namespace Cluster.Phases;

/// <summary>Kills random nodes and waits until no survivor has them in view.</summary>
internal static class KillPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    public static async Task<KillReport> RunAsync(RunContext context, CancellationToken cancellationToken)
    {
        int count = context.Arguments.Kill;
        if (count == 0)
        {
            return new KillReport(0, 0, await CountFalseDeathsAsync(context, cancellationToken));
        }

        using IDisposable step = context.Log.Begin($"Killing {count} of {context.Nodes.Count} nodes");
        NodeHandle[] shuffled = [.. context.Nodes];
        context.Random.Shuffle<NodeHandle>(shuffled);
        NodeHandle[] victims = shuffled[..count];
        NodeId[] ids = [.. victims.Select(victim => victim.Id)];
        context.Nodes.RemoveAll(victims.Contains);

        double elapsed = 0;
        await PhaseTimeout.RunAsync(Limit, KillAsync, cancellationToken);
        context.Log.Done(
            $"{count} of the nodes killed; the other {context.Nodes.Count} noticed within {elapsed:F0} ms");
        long falseDeaths = await CountFalseDeathsAsync(context, cancellationToken);
        return new KillReport(count, Statistics.Round(elapsed), falseDeaths);

        async Task KillAsync(CancellationToken token)
        {
            Task<long[]> noticed =
                Task.WhenAll(context.Nodes.Select(node => node.WaitUntilGoneAsync(ids, token)));
            long start = Stopwatch.GetTimestamp();
            foreach (NodeHandle victim in victims)
            {
                context.Losses.Expect(victim);
                victim.Kill();
            }

            elapsed = Statistics.Milliseconds(start, (await noticed).Max());
            foreach (NodeHandle victim in victims)
            {
                await victim.DisposeAsync();
            }
        }
    }

    private static async Task<long> CountFalseDeathsAsync(RunContext context, CancellationToken cancellationToken)
    {
        NodeCounts[] counts = await context.CountAsync(cancellationToken);
        long falseDeaths = counts.Sum(node => Math.Max(0, node.Deaths - context.Arguments.Kill));
        if (falseDeaths > 0)
        {
            context.Problems.Add($"membership: {falseDeaths} times a node declared a running member dead");
        }

        return falseDeaths;
    }
}
