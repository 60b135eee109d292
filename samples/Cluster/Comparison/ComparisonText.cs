using static System.FormattableString;

namespace Cluster.Comparison;

/// <summary>Formats the table of the comparison and its conclusions, within 80 columns.</summary>
internal static class ComparisonText
{
    /// <summary>Times that differ by a smaller factor count as equal, because two runs differ as much.</summary>
    private const double LeastFactor = 1.15;

    public static IEnumerable<string> DescribeTable(IEnumerable<ComparisonRow> rows)
    {
        yield return $"{"",24}{"sending to every member",27}{"gossip",27}";
        yield return $"{"message",-24}{Cells("time", "reached", "copies")}{Cells("time", "reached", "copies")}";
        foreach (ComparisonRow row in rows)
        {
            yield return $"{row.Situation,-24}{Cells(row.Direct)}{Cells(row.Gossip)}";
        }
    }

    /// <summary>Says which way has won. Reaching more members counts before being faster.</summary>
    public static string Conclude(ComparisonRow row)
    {
        (string situation, Outcome direct, Outcome gossip) = row;
        if (direct.Reached != gossip.Reached)
        {
            string winner = gossip.Reached > direct.Reached ? "gossip" : "sending to every member";
            int more = Math.Abs(gossip.Reached - direct.Reached);
            return Invariant($"{situation}: {winner} wins. It reaches {more} more {(more == 1 ? "member" : "members")}.");
        }

        double factor = direct.Milliseconds / gossip.Milliseconds;
        if (1 / factor >= LeastFactor)
        {
            return Invariant($"{situation}: sending to every member wins. It is {1 / factor:F1} times as fast.");
        }

        // If gossip sent as many copies, it was faster only because the replies to the calls take CPU time.
        if (gossip.Copies >= direct.Copies)
        {
            return $"{situation}: sending to every member is best, so gossip does that, too.";
        }

        return factor >= LeastFactor
            ? Invariant($"{situation}: gossip wins. It is {factor:F1} times as fast.")
            : $"{situation}: both are about equally fast.";
    }

    private static string Cells(Outcome outcome) => Cells(
        outcome.Milliseconds < 10 ? Invariant($"{outcome.Milliseconds:F1} ms") : Invariant($"{outcome.Milliseconds:F0} ms"),
        Invariant($"{outcome.Reached}"),
        Invariant($"{outcome.Copies}"));

    private static string Cells(string time, string reached, string copies) => $"{time,10}{reached,9}{copies,8}";
}
