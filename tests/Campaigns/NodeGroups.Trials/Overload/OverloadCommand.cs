using System.CommandLine;
using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The trial <c>overload</c>: nodes publish faster than they can deliver, and one of them leaves. Every
/// message has to arrive nevertheless.</summary>
internal static class OverloadCommand
{
    private static readonly Option<int> s_nodes =
        Declare.Number("--nodes", "The number of nodes that stay.", 4, 2, 500);

    private static readonly Option<int?> s_publishers =
        Declare.OptionalNumber("--publishers", "How many of those publish. The default is all.", 1, 500);

    private static readonly Option<int> s_messages =
        Declare.Number("--messages", "The number of messages of each publisher.", 50_000, 1, 10_000_000);

    private static readonly Option<int> s_last = Declare.Number(
        "--last", "The number of messages of the node that leaves. With 0 there is no such node.", 2000, 0, 1_000_000);

    private static readonly Option<int> s_payload =
        Declare.Number("--payload", "The bytes of each message.", 64, OverloadNode.SmallestMessage, 65_536);

    private static readonly Option<string> s_strategy = Declare.Strategy(GossipStrategies.Names);

    private static readonly Option<int> s_patience = Declare.Number(
        "--patience", "The seconds without a delivery after which the rest counts as missing.", 10, 1, 600);

    private static readonly Option<bool> s_json = Declare.Flag("--json", "Print one JSON object instead of sentences.");

    public static Experiment Command { get; } = new(
        "overload",
        "Lets nodes publish faster than they can deliver, while one of them leaves.",
        [s_nodes, s_publishers, s_messages, s_last, s_payload, s_strategy, s_patience, s_json],
        RunAsync)
    {
        Details = """
            It starts nodes over TCP on loopback in this process, which publish without a pause. Meanwhile another
            node publishes a few messages and is disposed at once. Then it counts what has not arrived. The exit code is
            1 if a message is missing.
            """,
    };

    private static async Task<int> RunAsync(ParseResult arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.GetValue(s_json);
        int stay = arguments.GetValue(s_nodes);
        int publishers = arguments.GetValue(s_publishers) ?? stay;
        int messages = arguments.GetValue(s_messages);
        int last = arguments.GetValue(s_last);
        int bytes = arguments.GetValue(s_payload);
        int patience = arguments.GetValue(s_patience);
        string strategy = arguments.GetRequiredValue(s_strategy);

        error.WriteLine($"starting {stay + (last > 0 ? 1 : 0)} nodes over TCP");
        int[] counts =
            [.. Enumerable.Range(0, stay).Select(i => i < publishers ? messages : 0), .. last > 0 ? (int[])[last] : []];
        OverloadNode[] nodes = await OverloadNode.StartAsync(strategy, counts);
        try
        {
            OverloadResult result = await MeasureAsync(nodes, stay, counts, bytes, TimeSpan.FromSeconds(patience));
            output.WriteLine(json ? ResultJson.Write(result) : result);
            return result.IsComplete ? 0 : 1;
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    private static async Task<OverloadResult> MeasureAsync(
        OverloadNode[] nodes, int stay, int[] counts, int bytes, TimeSpan patience)
    {
        OverloadNode[] staying = nodes[..stay];
        long started = Stopwatch.GetTimestamp();
        OverloadNode[] publishers = [.. staying.Where((_, i) => counts[i] > 0)];
        Task[] publishing = [.. publishers.Select(node => Task.Run(() => node.PublishAsync(bytes)))];
        Task<double> leaving = Task.Run(() => LeaveAsync(nodes[stay..], bytes));
        await Task.WhenAny(publishing);
        int slowest = publishers.Min(node => node.Published);
        await Task.WhenAll(publishing);
        double stopSeconds = await leaving;
        TimeSpan latest = await WaitForAllAsync(staying, counts.Sum(count => (long)count), started, patience);

        NodeTotals totals = staying.Select(node => node.Totals).Aggregate(NodeTotals.Add);
        int[] failures = await Task.WhenAll(staying.Select(node => node.CountFailuresAsync()));
        return new OverloadResult(
            counts.Sum(count => (long)count),
            Math.Round(latest.TotalSeconds, 2),
            staying.Sum(node => Enumerable.Range(0, stay).Sum(node.CountMissing)),
            staying.Sum(node => Enumerable.Range(stay, counts.Length - stay).Sum(node.CountMissing)),
            Math.Round(stopSeconds, 2),
            totals.RumorsLost,
            staying.Sum(node => node.Dropped),
            totals.PayloadsRepaired,
            failures.Sum(),
            slowest);
    }

    /// <summary>Publishes the last messages of a node and stops it.</summary>
    /// <returns>The seconds that it took to stop.</returns>
    private static async Task<double> LeaveAsync(OverloadNode[] leavers, int bytes)
    {
        long stopped = Stopwatch.GetTimestamp();
        foreach (OverloadNode node in leavers)
        {
            await node.PublishAsync(bytes);
            stopped = Stopwatch.GetTimestamp();
            await node.DisposeAsync();
        }

        return Stopwatch.GetElapsedTime(stopped).TotalSeconds;
    }

    /// <summary>Waits until all messages have arrived, as long as some do.</summary>
    /// <returns>The time of the latest delivery.</returns>
    private static async Task<TimeSpan> WaitForAllAsync(
        OverloadNode[] nodes, long expected, long started, TimeSpan patience)
    {
        long before = -1;
        TimeSpan latest = default;
        while (true)
        {
            long count = nodes.Sum(node => node.Count);
            TimeSpan now = Stopwatch.GetElapsedTime(started);
            latest = count > before ? now : latest;
            before = count;
            if (count == expected * nodes.Length || now - latest > patience)
            {
                return latest;
            }

            await Task.Delay(10);
        }
    }
}
