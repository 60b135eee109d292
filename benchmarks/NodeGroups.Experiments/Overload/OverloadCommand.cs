using System.Diagnostics;

namespace NodeGroups.Experiments;

/// <summary>The experiment <c>overload</c>: nodes publish faster than they can deliver, and one of them leaves. Every
/// message has to arrive nevertheless.</summary>
internal static class OverloadCommand
{
    public const string Help = """
        Usage: NodeGroups.Experiments overload [options]

        overload: starts nodes over TCP on loopback in this process, which all publish without a pause. Another one
        publishes a few messages meanwhile and is disposed at once. Then it counts what has not arrived. Exit code 1 if
        a message is missing.

          --nodes N         nodes that stay, 2 to 100 (default 4)
          --messages M      messages of each of them, 1 to 10000000 (default 50000)
          --last L          messages of the node that leaves, 0 to 1000000; 0 for no such node (default 2000)
          --payload B       bytes, 8 to 65536 (default 64)
          --strategy NAME   any strategy of the library (default auto)
          --patience S      seconds without a delivery after which the rest counts as missing, 1 to 600 (default 10)
          --json            print one JSON object instead of sentences
        """;

    public static async Task<int> RunAsync(Arguments arguments, TextWriter output, TextWriter error)
    {
        bool json = arguments.TakeFlag("--json");
        int stay = arguments.Take("--nodes", 4, 2, 100);
        int messages = arguments.Take("--messages", 50_000, 1, 10_000_000);
        int last = arguments.Take("--last", 2000, 0, 1_000_000);
        int bytes = arguments.Take("--payload", 64, OverloadNode.SmallestMessage, 65_536);
        int patience = arguments.Take("--patience", 10, 1, 600);
        string strategy = arguments.TakeStrategy();
        arguments.End();

        error.WriteLine($"starting {stay + (last > 0 ? 1 : 0)} nodes over TCP");
        int[] counts = [.. Enumerable.Repeat(messages, stay), .. last > 0 ? (int[])[last] : []];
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
        Task[] publishing = [.. staying.Select(node => Task.Run(() => node.PublishAsync(bytes)))];
        Task<double> leaving = Task.Run(() => LeaveAsync(nodes[stay..], bytes));
        await Task.WhenAny(publishing);
        int slowest = staying.Min(node => node.Published);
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
