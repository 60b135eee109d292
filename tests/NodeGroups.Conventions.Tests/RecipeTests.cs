using System.Text.RegularExpressions;

namespace NodeGroups.Conventions.Tests;

/// <summary>Each recipe shows the program of a sample, and the output that SampleTests demands of that sample.</summary>
public sealed partial class RecipeTests
{
    internal static IEnumerable<string> Pages => Repository.Files(["docs/recipes"], ".md");

    [Test]
    public void Recipes_should_be_found() => Assert.That(Pages, Is.Not.Empty);

    [TestCaseSource(nameof(Pages))]
    public void Program_should_be_the_sample_without_its_header(string page)
    {
        IEnumerable<string> program = ReadSample(page).SkipWhile(IsComment);

        Assert.That(Blocks(page, "csharp"), Is.EqualTo(new[] { string.Join('\n', program) }));
    }

    [TestCaseSource(nameof(Pages))]
    public void Output_should_be_what_the_sample_expects(string page)
    {
        const string Indent = "//   ";
        IEnumerable<string> expected = ReadSample(page).TakeWhile(IsComment)
            .Where(line => line.StartsWith(Indent, StringComparison.Ordinal))
            .Select(line => line[Indent.Length..]);

        Assert.That(Blocks(page, "text"), Is.EqualTo(new[] { string.Join('\n', expected) }));
    }

    /// <summary>Reads the program of the sample that the page's command starts.</summary>
    private static string[] ReadSample(string page)
    {
        Match command = Command().Match(Repository.Read(page));
        Assert.That(command.Success, $"{page} has no command that runs its sample.");
        return Repository.ReadLines($"{command.Groups["sample"].Value}/Program.cs");
    }

    private static bool IsComment(string line) => line.StartsWith("//", StringComparison.Ordinal);

    private static string[] Blocks(string page, string language) =>
        [.. Block().Matches(Repository.Read(page))
            .Where(block => block.Groups["language"].Value == language)
            .Select(block => block.Groups["text"].Value)];

    [GeneratedRegex(@"^dotnet run -c Release --project (?<sample>samples/\w+)$", RegexOptions.Multiline)]
    private static partial Regex Command();

    [GeneratedRegex(@"^```(?<language>\w+)\n(?<text>.*?)\n```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();
}
