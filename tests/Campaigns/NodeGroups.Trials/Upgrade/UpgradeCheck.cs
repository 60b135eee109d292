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
                    string? gap = FindGap(heard, theirs.Published, hasMetStart: i < other, hasMetEnd: i > other);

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

    private static string? FindGap(List<int> heard, int published, bool hasMetStart, bool hasMetEnd)
    {
        if (heard.Count == 0)
        {
            return published == 0 ? null : "no message came.";
        }

        int first = heard.Min();
        int last = heard.Max();
        return heard.Distinct().Count() != heard.Count ? "a message came twice."
            : heard.Count != last - first + 1 ? $"{last - first + 1 - heard.Count} of the messages {first} to {last} are missing, "
                + $"from {Enumerable.Range(first, last - first).Except(heard).First()} on."
            : hasMetStart && first != 1 ? $"the first {first - 1} messages are missing."
            : hasMetEnd && last != published ? $"the last {published - last} messages are missing."
            : null;
    }
}
