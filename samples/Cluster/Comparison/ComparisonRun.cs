namespace Cluster.Comparison;

/// <summary>The sample's default run, which compares gossip with sending to every member in three situations.</summary>
internal static class ComparisonRun
{
    private const int Members = 20;
    private const int Megabits = 100;
    private const int SmallBytes = 64;
    private const int LargeBytes = 60_000;
    private const int BrokenLinks = 5;

    /// <summary>The messages that open connections and let the runtime compile, before the measured ones.</summary>
    private const int WarmUpMessages = 5;

    private const int MeasuredMessages = 15;

    /// <summary>Fewer messages cross broken links, because each takes about a second.</summary>
    private const int MessagesPastBrokenLinks = 3;

    /// <summary>
    /// The pause before a message, which lets the previous one's replies and acknowledgements finish.
    /// </summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// How long to wait for a call before sending the next message. A call across a broken link lasts until its
    /// timeout, but has sent all its copies long before this time.
    /// </summary>
    private static readonly TimeSpan s_turnLimit = TimeSpan.FromSeconds(1);

    /// <returns>The program's exit code.</returns>
    public static async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        Console.Out.WriteLine("Why not just send to all?");
        Console.Out.WriteLine();
        Console.Out.WriteLine($"{Members} nodes run in this process and talk over TCP, with no server.");
        Console.Out.WriteLine($"This program limits the upload of each to {Megabits} Mbit/s, as a network would.");
        Console.Out.WriteLine("One node sends messages: by calling every member, and by the default gossip.");
        Console.Out.WriteLine($"In the last row, its links to {BrokenLinks} members are broken.");
        Console.Out.WriteLine();
        ComparisonRow[] rows;
        try
        {
            rows = await MeasureAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCodes.Interrupted;
        }

        Print(rows);
        if (rows.Any(static row => row.Gossip.Reached < Members))
        {
            Console.Error.WriteLine("failed: gossip did not bring every message to all members in time.");
            return ExitCodes.Failure;
        }

        return ExitCodes.Success;
    }

    private static async Task<ComparisonRow[]> MeasureAsync(CancellationToken cancellationToken)
    {
        await using ComparedCluster cluster = new(Megabits);
        await cluster.StartAsync(Members, cancellationToken);
        await CompareAsync("", LargeBytes, WarmUpMessages);
        await CompareAsync("", SmallBytes, WarmUpMessages);

        ComparisonRow small = await CompareAsync($"{SmallBytes} bytes", SmallBytes, MeasuredMessages);
        ComparisonRow large = await CompareAsync($"{LargeBytes / 1000} KB", LargeBytes, MeasuredMessages);
        cluster.BreakLinks(BrokenLinks);
        ComparisonRow broken =
            await CompareAsync($"{SmallBytes} bytes, {BrokenLinks} broken links", SmallBytes, MessagesPastBrokenLinks);
        return [small, large, broken];

        // The two ways alternate, so that a busy moment of the machine slows both.
        async Task<ComparisonRow> CompareAsync(string situation, int bytes, int messages)
        {
            List<Task<Outcome>> direct = [];
            List<Outcome> gossip = [];
            for (int i = 0; i < messages; i++)
            {
                await Task.Delay(s_pause, cancellationToken);
                direct.Add(cluster.SendToEveryMemberAsync(bytes, cancellationToken));
                await Task.WhenAny(direct[^1], Task.Delay(s_turnLimit, cancellationToken));
                await Task.Delay(s_pause, cancellationToken);
                gossip.Add(await cluster.GossipAsync(bytes, cancellationToken));
            }

            return new ComparisonRow(situation, Outcome.Summarize(await Task.WhenAll(direct)), Outcome.Summarize(gossip));
        }
    }

    private static void Print(ComparisonRow[] rows)
    {
        string[] lines =
        [
            .. ComparisonText.DescribeTable(rows),
            "",
            "time:    until the last member that is reached has it; the median message",
            $"reached: of {Members} members, including the sender; the worst message",
            "copies:  sent by the busiest node; the median message",
            "",
            .. rows.Select(ComparisonText.Conclude),
            "",
            "For a run that also calls and kills nodes, add: -- --nodes 20",
        ];
        Array.ForEach(lines, Console.Out.WriteLine);
    }
}
