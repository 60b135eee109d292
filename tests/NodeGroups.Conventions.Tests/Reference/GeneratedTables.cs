using System.Text.RegularExpressions;

namespace NodeGroups.Conventions.Tests;

/// <summary>The tables of a page in <c>docs/reference</c> that come from the code. Each method fails if the page is out of
/// date, or writes it if <see cref="Repository.Accepts"/>.</summary>
internal static partial class GeneratedTables
{
    /// <summary>Verifies the tables below a comment that says what they list.</summary>
    /// <param name="page">The page's file name.</param>
    /// <param name="generate">Returns the header and the rows for the text of a comment.</param>
    public static void VerifyRows(string page, Func<string, List<string[]>> generate) =>
        Verify(page, table => table.Groups["subject"].Success ? Format(generate(table.Groups["subject"].Value)) : null);

    /// <summary>Verifies the tables that have a column. The page chooses their rows, so that they stand by topic.</summary>
    /// <param name="page">The page's file name.</param>
    /// <param name="column">The column.</param>
    /// <param name="update">Sets the cells of a row that come from the code, by the names of their columns.</param>
    public static void VerifyCells(string page, string column, Action<Dictionary<string, string>> update) => Verify(page, table =>
    {
        string[][] lines = [.. table.Groups["row"].Captures.Select(static row => row.Value.Split('|', StringSplitOptions.TrimEntries)[1..^1])];
        string[] header = lines[0];
        return header.Contains(column) ? Format([header, .. lines[2..].Select(Update)]) : null;

        string[] Update(string[] cells)
        {
            Dictionary<string, string> row = header.Zip(cells).ToDictionary();
            update(row);
            return [.. header.Select(name => row[name])];
        }
    });

    private static void Verify(string page, Func<Match, string?> generate)
    {
        string path = $"docs/reference/{page}";
        string current = Table().Replace(Repository.Read(path), table => generate(table) is { } rows ? table.Groups["comment"] + rows : table.Value);
        if (Repository.Accepts)
        {
            File.WriteAllText(Repository.Full(path), current);
        }

        Assert.That(
            Repository.Read(path),
            Is.EqualTo(current),
            $"{path} is out of date. Write it anew with: {Repository.AcceptVariable}=1 dotnet test tests/NodeGroups.Conventions.Tests");
    }

    private static string Format(List<string[]> rows)
    {
        rows.Insert(1, [.. rows[0].Select(static _ => "---")]);
        return string.Concat(rows.Select(static cells => $"|{string.Concat(cells.Select(FormatCell))}\n"));
    }

    private static string FormatCell(string text) => text.Length == 0 ? " |" : $" {text} |";

    [GeneratedRegex(@"^(?<comment><!-- generated: (?<subject>.*) -->\n)?((?<row>\|.*)\n)+", RegexOptions.Multiline)]
    private static partial Regex Table();
}
