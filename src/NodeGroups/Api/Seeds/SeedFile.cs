using System.Text.RegularExpressions;
using NodeGroups.Transport;

namespace NodeGroups;

/// <summary>A seed source that reads the addresses of seed nodes from a text file, usually one per line.</summary>
internal sealed partial class SeedFile(string path) : ISeedSource
{
    public ValueTask<IReadOnlyList<NodeAddress>> FindAsync(CancellationToken cancellationToken) => new(Read());

    /// <summary>Matches the first of two addresses that were fused by concatenating files without a final line break.
    /// The first port ends where it equals the last address's port, or else before a letter or bracket.</summary>
    [GeneratedRegex(@"^(\[[^\]]+\]|[^:]+):(([0-9]+)(?=.+:\3$)|[0-9]+(?=[A-Za-z\[].*:[0-9]+$))")]
    private static partial Regex FirstOfJoined();

    /// <summary>Matches an IP address that was fused to the end of a comment. The address follows a port, or a
    /// character that people do not write before a commented-out address. Other digits do not count, because they may
    /// belong to the address.</summary>
    [GeneratedRegex(
        @"([^\s0-9#=:(\[<,;/@'""`]|:[0-9]{3,5})([0-9]{1,3}(\.[0-9]{1,3}){3}|\[[0-9A-Fa-f:]+\]):[0-9]+$")]
    private static partial Regex JoinedToComment();

    private List<NodeAddress> Read()
    {
        List<NodeAddress> found = [];
        foreach (ListLine line in ListLine.Split(TextFile.Read(path)))
        {
            foreach (string word in ConfiguredSeeds.Split(line.Text))
            {
                found.AddRange(ReadWord(word, line));
            }

            if (JoinedToComment().IsMatch(line.Comment))
            {
                throw Bad(
                    line,
                    "an address directly follows a comment on the same line. Put a line break before the address.");
            }
        }

        return found;
    }

    private IEnumerable<NodeAddress> ReadWord(string word, ListLine line)
    {
        for (string rest = word; rest.Length > 0;)
        {
            string first = FirstOfJoined().Match(rest) is { Success: true } joined ? joined.Value : rest;
            yield return SettingText.FindAddress(first) ?? throw Bad(line, ClusterKey.IsIn(line.Text)
                ? "this is a cluster key, not the address of a seed node."
                : $"'{PrintableText.From(word)}' is not a valid address. Use host:port, for example 10.0.0.5:7400.");
            rest = rest[first.Length..];
        }
    }

    private InvalidDataException Bad(ListLine line, string problem) => new($"{path}, line {line.Number}: {problem}");
}
