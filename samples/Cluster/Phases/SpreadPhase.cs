using Cluster.Nodes;
using NodeGroups;

namespace Cluster.Phases;

/// <summary>
/// Publishes rumors from random nodes, one at a time, and measures how they spread. One node then publishes a burst,
/// because only consecutive rumors can arrive out of order.
/// </summary>
/// <remarks>
/// Gossip and broadcast alternate, so that JIT compilation and other load on the machine affect both equally. The tree
/// is measured separately, because the repair rounds after its rumors would slow the other two down.
/// </remarks>
internal sealed class SpreadPhase(RunContext context)
{
    /// <summary>The number of warm-up rumors in each group. The time of the first is reported separately.</summary>
    public const int WarmUpRumors = 3;

    private const int NamedLimit = 20;
    private const int BurstRumors = 10;
    private const int BurstPayloadLimit = 4096;

    private static readonly TimeSpan LateLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SettleLimit = TimeSpan.FromSeconds(1);

    /// <summary>Gets the results so far of the strategy under test.</summary>
    public SpreadTally Gossip { get; } = new(context, SpreadGroup.Gossip);

    /// <summary>Gets the results so far of the broadcast.</summary>
    public SpreadTally Broadcast { get; } = new(context, SpreadGroup.Broadcast);

    /// <summary>Gets the results so far of the tree.</summary>
    public SpreadTally Tree { get; } = new(context, SpreadGroup.Tree);

    /// <summary>Gets the route that <c>Auto</c> plans for these rumors.</summary>
    public PlannedStrategy? AutoRoute { get; private set; }

    /// <summary>Gets the timeout for one rumor. The first rumor may wait for several connections to open.</summary>
    private TimeSpan RumorLimit => TimeSpan.FromSeconds(context.Arguments.HasSlowerTimes ? 60 : 20);

    private TimeSpan StepLimit => RumorLimit * 2;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        AutoRoute = await context.Nodes[0].PlanRouteAsync(context.Arguments.Payload, cancellationToken);
        await MeasureAsync([Gossip, Broadcast], "in two ways", cancellationToken);

        // Each rumor has a tree of its own. Among hundreds of nodes, their connections would use up the descriptors.
        if (!context.Arguments.IsLarge)
        {
            await PhaseTimeout.RunAsync(StepLimit, JoinTreeAsync, cancellationToken);
            await MeasureAsync([Tree], "along a tree", cancellationToken);
        }
    }

    private async Task MeasureAsync(SpreadTally[] tallies, string manner, CancellationToken cancellationToken)
    {
        int rumors = context.Arguments.Rumors;
        using IDisposable step = context.Log.Begin($"Warming up, then sending {rumors} messages to all nodes {manner}");
        int steps = rumors + WarmUpRumors + tallies.Length;
        NodeCounts[] first = await context.CountAsync(cancellationToken);
        for (int i = 0; i < rumors + WarmUpRumors; i++)
        {
            int rumor = i;
            foreach (SpreadTally tally in tallies.Where(tally => !tally.IsHopeless))
            {
                await PhaseTimeout.RunAsync(
                    StepLimit, token => SpreadAsync(tally, rumor, token), cancellationToken);
            }

            context.Log.Progress(i + 1, steps);
        }

        foreach (SpreadTally tally in tallies.Where(tally => !tally.IsHopeless))
        {
            await PhaseTimeout.RunAsync(
                StepLimit, token => BurstAsync(tally, rumors + WarmUpRumors, token), cancellationToken);
            context.Log.Progress(rumors + WarmUpRumors + Array.IndexOf(tallies, tally) + 1, steps);
        }

        NodeCounts all = Sum(Spent(first, await context.CountAsync(cancellationToken)));
        foreach (SpreadTally tally in tallies)
        {
            tally.End(all);
        }
    }

    /// <summary>
    /// Joins the tree group only now, so that the launch and idle phases have the same groups at every size.
    /// </summary>
    private Task JoinTreeAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(context.Nodes.Select(node => node.JoinTreeAsync(context.Nodes.Count, cancellationToken)));

    private async Task SpreadAsync(SpreadTally tally, int rumor, CancellationToken cancellationToken)
    {
        SpreadGroup group = tally.Group;
        bool measured = rumor >= WarmUpRumors;
        using CancellationTokenSource waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<long>[] deliveries =
            [.. context.Nodes.Select(node => node.WaitForRumorAsync(group, rumor, waiting.Token))];

        // Reading the counters also ensures that every node is waiting, so the rumor meets no other traffic.
        NodeCounts[] before = await context.CountAsync(cancellationToken);
        NodeHandle origin = group == SpreadGroup.Broadcast
            ? context.ChooseSenderToAll()
            : context.Nodes[context.Random.NextInt32(context.Nodes.Count)];
        long start = await origin.PublishAsync(group, rumor, 1, context.Arguments.Payload, cancellationToken);
        Task<long[]> complete = Task.WhenAll(deliveries);
        try
        {
            await WaitAsync(complete, deliveries, rumor, cancellationToken);
        }
        catch (TimeoutException)
        {
            await waiting.CancelAsync();
            await ((Task)complete).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            tally.Miss(deliveries.Count(delivery => delivery.IsCompletedSuccessfully), measured);
            return;
        }

        double lastDelivery = Statistics.Milliseconds(start, complete.Result.Max());
        NodeCounts[] spent = await SettleAsync(before, cancellationToken);
        if (measured)
        {
            tally.Note(lastDelivery, spent);
        }
        else if (rumor == 0)
        {
            tally.NoteFirst(lastDelivery);
        }
    }

    /// <summary>Lets one node publish rumors in a row, and waits until every node has them all.</summary>
    private async Task BurstAsync(SpreadTally tally, int first, CancellationToken cancellationToken)
    {
        int payload = Math.Min(context.Arguments.Payload, BurstPayloadLimit);
        await context.Nodes[^1].PublishAsync(tally.Group, first, BurstRumors, payload, cancellationToken);
        for (int rumor = first; rumor < first + BurstRumors; rumor++)
        {
            await Task.WhenAll(
                context.Nodes.Select(node => node.WaitForRumorAsync(tally.Group, rumor, cancellationToken)));
        }

        await context.CalmDownAsync(BurstRumors / 2, cancellationToken);
    }

    /// <summary>Waits for all deliveries, and names the nodes without the rumor if it is late.</summary>
    private async Task WaitAsync(
        Task complete, Task<long>[] deliveries, int rumor, CancellationToken cancellationToken)
    {
        await complete.WaitAsync(LateLimit, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!complete.IsCompleted && !cancellationToken.IsCancellationRequested)
        {
            NodeHandle[] missing = [.. context.Nodes.Where((_, i) => !deliveries[i].IsCompleted)];
            context.Log.Note(
                $"message {rumor} is late, after {LateLimit.TotalSeconds:F0} s not at "
                + string.Join(", ", missing.Take(NamedLimit))
                + (missing.Length > NamedLimit ? $" and {missing.Length - NamedLimit} more" : ""));
        }

        await complete.WaitAsync(RumorLimit - LateLimit, cancellationToken);
    }

    /// <summary>Returns each node's cost for a rumor, once all copies have arrived or a second has passed.</summary>
    private async Task<NodeCounts[]> SettleAsync(NodeCounts[] before, CancellationToken cancellationToken)
    {
        long start = System.Diagnostics.Stopwatch.GetTimestamp();
        while (true)
        {
            await context.CalmDownAsync(rumors: 1, cancellationToken);
            NodeCounts[] spent = Spent(before, await context.CountAsync(cancellationToken));
            NodeCounts sum = Sum(spent);
            if (sum.PayloadsSent == sum.PayloadsReceived
                || Statistics.MillisecondsSince(start) > SettleLimit.TotalMilliseconds)
            {
                return spent;
            }

            await Task.Yield();
        }
    }

    private static NodeCounts[] Spent(NodeCounts[] before, NodeCounts[] after) =>
        [.. after.Zip(before, (now, then) => now - then)];

    private static NodeCounts Sum(NodeCounts[] counts) => counts.Aggregate((left, right) => left + right);
}
