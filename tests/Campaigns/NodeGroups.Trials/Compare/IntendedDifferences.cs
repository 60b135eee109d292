using System.IO.Enumeration;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>The lines of <c>eng/intended-differences.txt</c>, whose header explains them.</summary>
internal sealed class IntendedDifferences(IEnumerable<string> lines)
{
    private readonly string[][] _entries =
        [.. lines.Select(static line => line.Trim()).Where(static line => line is not ("" or ['#', ..])).Select(Parse)];

    public bool Contains(Difference difference) => Array.Exists(
        _entries,
        words => FileSystemName.MatchesSimpleExpression(words[0], difference.Measure)
            && words[1..].All(difference.Worse[0].Traits.Contains));

    private static string[] Parse(string line)
    {
        string[] parts = line.Split(':', 2, StringSplitOptions.TrimEntries);
        string[] words = parts[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        bool hasReason = parts is [_, not ""];
        return hasReason && words.Length >= 2
            ? words
            : throw new UsageException($"An intended difference needs a measure, traits, a colon and a reason: {line}");
    }
}
