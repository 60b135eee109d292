using System.Globalization;

namespace Cluster.Reports;

/// <summary>Says in one sentence what gossip has saved compared with a broadcast, and what it has cost.</summary>
internal static class Verdict
{
    /// <param name="name">What to call the gossip, such as "a tree".</param>
    /// <param name="gossip">The statistics of the gossip.</param>
    /// <param name="broadcast">The statistics of the broadcast.</param>
    public static string Of(string name, SpreadReport gossip, SpreadReport broadcast)
    {
        if (gossip is not { BusiestSendsP50: { } copies, LastDeliveryMsP50: { } time }
            || broadcast is not { BusiestSendsP50: { } broadcastCopies, LastDeliveryMsP50: { } broadcastTime })
        {
            return "Too few messages have reached all nodes for a comparison.";
        }

        if (copies >= broadcastCopies)
        {
            return $"With {name}, the busiest node sent no fewer copies ({copies} against {broadcastCopies}), "
                + "so here you can just send to all.";
        }

        double ratio = Math.Round(time / broadcastTime, 2);
        string saving = $"With {name}, the busiest node sent {copies} instead of {broadcastCopies} copies";
        string delay = string.Create(CultureInfo.InvariantCulture, $"a message took {ratio:F2} times as long");
        return ratio > 1
            ? $"{saving}, but {delay}, so sending to all is better until the sender's link is full."
            : $"{saving}, and {delay}, so it has beaten the broadcast in this run.";
    }
}
