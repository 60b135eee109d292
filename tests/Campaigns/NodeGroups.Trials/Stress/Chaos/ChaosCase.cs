using System.Diagnostics;
using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>Nodes whose applications act up in every way, and that restart all the while.</summary>
internal static class ChaosCase
{
    private const int Nodes = 5;
    private static readonly TimeSpan s_endLimit = TimeSpan.FromSeconds(30);

    public static StressCase Case { get; } = new(
        "chaos",
        "No logger, handler, exception, converter, factory or listener of an application harms its node.",
        RunAsync);

    private static async Task<string> RunAsync(TimeSpan time)
    {
        ChaosCounts counts = new();
        List<ChaosNode> nodes = [];
        int started = 0;
        MemoryTrend memory = new();
        long clock = Stopwatch.GetTimestamp();
        using (HostileCode.Listen())
        {
            for (int i = 0; i < Nodes; i++)
            {
                nodes.Add(await StartAsync());
            }

            using CancellationTokenSource over = new(time);
            do
            {
                await Task.Delay(Random.Shared.Next(1000), over.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await ReplaceOneAsync();
                memory.Measure(Stopwatch.GetElapsedTime(clock));
            }
            while (!over.IsCancellationRequested);

            await Task.WhenAll(nodes.Select(node => node.CalmAsync()))
                .WaitAsync(s_endLimit, CancellationToken.None);
        }

        await DemandAnswersAsync(nodes);
        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()))
            .WaitAsync(s_endLimit, CancellationToken.None);
        if (counts.Problem is { } problem)
        {
            throw new StressFailedException(problem);
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"{counts.Calls:N0} calls, {counts.Messages:N0} messages, {started - Nodes} restarts; {memory.Check()}.");

        async Task<ChaosNode> StartAsync() =>
            await ChaosNode.StartAsync($"node{started++}", nodes, counts, CancellationToken.None);

        async Task ReplaceOneAsync()
        {
            ChaosNode old = nodes[Random.Shared.Next(nodes.Count)];
            nodes.Remove(old);
            if (Random.Shared.Next(3) == 0)
            {
                old.Node.Abort();
            }

            await old.DisposeAsync().AsTask().WaitAsync(s_endLimit, CancellationToken.None);
            nodes.Add(await StartAsync());
        }
    }

    /// <summary>Every node sees all others and is answered by each.</summary>
    private static async Task DemandAnswersAsync(List<ChaosNode> nodes)
    {
        using CancellationTokenSource limit = new(s_endLimit);
        try
        {
            foreach (ChaosNode node in nodes)
            {
                await node.Node.All.WaitForViewAsync(
                    view => view.Members.Count == nodes.Count && nodes.TrueForAll(one => view.Contains(one.Node.Id)),
                    limit.Token);
                GroupReply<int> replies = await node.Node.All.CallAllAsync(ChaosNode.Echo, 7, null, limit.Token);
                if (replies.RepliedCount != nodes.Count)
                {
                    throw new StressFailedException(
                        $"{node.Node} was answered by {replies.RepliedCount} of {nodes.Count}: " +
                        string.Join("; ", replies.Where(reply => !reply.HasValue)));
                }
            }
        }
        catch (OperationCanceledException)
        {
            throw new StressFailedException(
                $"after {s_endLimit.TotalSeconds} s of quiet the nodes do not all see each other.");
        }
    }
}
