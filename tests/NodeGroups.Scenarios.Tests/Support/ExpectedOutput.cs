using System.Text.RegularExpressions;
using NodeGroups.Conventions.Tests;

namespace NodeGroups.Scenarios.Tests;

/// <summary>The lines under "Expected output:" or "Expected output, in any order:" at the head of a sample's Program.cs.
/// In them, ... stands for what varies.</summary>
internal sealed partial class ExpectedOutput
{
    private const string Indent = "//   ";

    private readonly bool _isInAnyOrder;
    private readonly string[] _lines;

    public ExpectedOutput(string sample)
    {
        string[] comment =
        [
            .. Repository.ReadLines($"samples/{sample}/Program.cs")
                .SkipWhile(line => !line.Contains("Expected output", StringComparison.Ordinal))
                .Where(line => line != "//"),
        ];
        Assert.That(comment, Is.Not.Empty, $"The sample {sample} does not say what it prints.");

        _isInAnyOrder = comment[0].EndsWith("in any order:", StringComparison.Ordinal);
        _lines =
        [
            .. comment.Skip(1)
                .TakeWhile(line => line.StartsWith(Indent, StringComparison.Ordinal))
                .Select(line => line[Indent.Length..]),
        ];
    }

    /// <summary>Gets the pattern of the warnings of a suspicion, which are right on a machine that starves the
    /// sample. A death or any other warning still fails the check.</summary>
    [GeneratedRegex(@"^warn: NodeGroups\.Node\[(1018|1020|1026)\]\n +.*\n", RegexOptions.Multiline)]
    private static partial Regex Suspicion { get; }

    public void Check(string printed)
    {
        string pattern = Regex.Escape(Join(_lines)).Replace(@"\.\.\.", ".*", StringComparison.Ordinal);
        string output = Suspicion.Replace(printed.ReplaceLineEndings("\n"), string.Empty);
        Assert.That(Join(output.TrimEnd('\n').Split('\n')), Does.Match($"^{pattern}$"));
    }

    private string Join(IEnumerable<string> lines) =>
        string.Join('\n', _isInAnyOrder ? lines.Order(StringComparer.Ordinal) : lines);
}
