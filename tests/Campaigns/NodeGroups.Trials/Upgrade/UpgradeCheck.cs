namespace NodeGroups.Trials;

/// <summary>What must hold when the nodes of a cluster, or its keys, are replaced under load.</summary>
/// <remarks>Nodes end in the order of their start, each when a further group of them has begun.</remarks>
internal static class UpgradeCheck
{
    /// <summary>Finds what went wrong.</summary>
    /// <param name="nodes">All nodes there were, in the order in which they started and ended.</param>
    /// <param name="atATime">The number of nodes that ran at the same time.</param>
    /// <returns>A sentence for each problem.</returns>
    public static List<string> Find(IReadOnlyList<UpgradeNode> nodes, int atATime)
    {
        List<string> problems = [];
        for (int i = 0; i < nodes.Count; i++)
        {
            UpgradeNode node = nodes[i];
            if (node.Report is not { } report)
            {
                problems.Add($"{node.Name} ended without a report.");
                continue;
            }

            problems.AddRange(report.Failures.Select(one => $"{node.Name}: {one.Value} calls failed: {one.Key}"));
            problems.AddRange(report.Failed.Select(dead => $"{node.Name} saw {dead} declared dead."));
            for (int other = 0; other < nodes.Count; other++)
            {
                if (other != i && nodes[other].Report is { } theirs)
                {
                    List<int> heard = report.Heard.GetValueOrDefault(nodes[other].Id, []);
                    string? gap = FindGap(heard, report, theirs, hasMetStart: i < other, hasMetEnd: i > other);

                    // A node may end before the one that replaces it publishes.
                    int met = heard.Count == 0 && i < other ? atATime - 1 : atATime;
                    if (gap is not null && Math.Abs(i - other) <= met)
                    {
                        problems.Add($"{node.Name} of {nodes[other].Name}: {gap}");
                    }
                }
            }
        }

        return problems;
    }

    private static string? FindGap(
        List<int> heard, UpgradeReport receiver, UpgradeReport publisher, bool hasMetStart, bool hasMetEnd)
    {
        if (heard.Count == 0)
        {
            return publisher.Published == 0 ? null : "no message came.";
        }

        if (heard.Distinct().Count() != heard.Count)
        {
            return "a message came twice.";
        }

        int first = hasMetStart ? 1 : heard.Min();
        int last = hasMetEnd ? publisher.Published : heard.Max();
        int[] missing = [.. Enumerable.Range(first, last - first + 1).Except(heard)];
        if (missing.Length == 0)
        {
            return null;
        }

        // The times show whether the gap is history, at the receiver's shutdown, or in the middle of its run.
        long earliest = publisher.PublishedAt[missing[0] - 1] - receiver.JoinedAt;
        long latest = publisher.PublishedAt[missing[^1] - 1] - receiver.JoinedAt;
        return $"{missing.Length} of the messages {first} to {last} are missing, from {missing[0]} on. "
            + $"They were published from {earliest} to {latest} ms, "
            + $"and the receiver ran from 0 to {receiver.StoppingAt - receiver.JoinedAt} ms.";
    }
}
