using System.Text.RegularExpressions;
using NodeGroups.Conventions.Tests;

namespace NodeGroups.Scenarios.Tests;

/// <summary>The lines under "Expected output:" or "Expected output, in any order:" at the head of a sample's Program.cs.
/// In them, ... stands for what varies.</summary>
internal sealed class ExpectedOutput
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

    public void Check(string printed)
    {
        string pattern = Regex.Escape(Join(_lines)).Replace(@"\.\.\.", ".*", StringComparison.Ordinal);
        Assert.That(Join(printed.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n')), Does.Match($"^{pattern}$"));
    }

    private string Join(IEnumerable<string> lines) =>
        string.Join('\n', _isInAnyOrder ? lines.Order(StringComparer.Ordinal) : lines);
}
