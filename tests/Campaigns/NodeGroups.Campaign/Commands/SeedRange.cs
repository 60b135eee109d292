using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Campaign;

/// <summary>The option <c>--seeds</c>.</summary>
internal static class SeedRange
{
    public static Option<int[]> CreateOption() =>
        Declare.Parsed("--seeds", "The seeds, as A..B. The default is 1..20.", Parse);

    /// <remarks>The parser gives an empty array, and not null, for an option that is missing.</remarks>
    public static int[] Read(ParseResult arguments, Option<int[]> option) =>
        arguments.GetValue(option) is { Length: > 0 } seeds ? seeds : [.. Enumerable.Range(1, 20)];

    private static int[] Parse(string text)
    {
        string[] ends = text.Split("..", 2);
        int first = Declare.ParseNumber("--seeds", ends[0], 0, 1_000_000_000);
        int last = Declare.ParseNumber("--seeds", ends[^1], first, first + 1_000_000);
        return [.. Enumerable.Range(first, last - first + 1)];
    }
}
