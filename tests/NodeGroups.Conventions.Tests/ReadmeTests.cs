namespace NodeGroups.Conventions.Tests;

/// <summary>The README shows code that compiles and commands that are run.</summary>
public sealed class ReadmeTests
{
    [TestCase("README.md", "<!-- snippet: samples/QuickStart/Program.cs -->")]
    [TestCase("src/PACKAGE.md", "## Example")]
    public void Program_should_be_the_quick_start_sample(string file, string marker)
    {
        IEnumerable<string> sample = Repository.ReadLines("samples/QuickStart/Program.cs")
            .SkipWhile(line => !line.Contains("#region README", StringComparison.Ordinal)).Skip(1)
            .TakeWhile(line => !line.Contains("#endregion", StringComparison.Ordinal));

        Assert.That(sample, Is.Not.Empty);
        Assert.That(Fenced(file, marker), Is.EqualTo(sample));
    }

    [Test]
    public void Strategy_in_the_manual_should_be_the_sample()
    {
        const string File = "samples/CustomStrategy/NeighboursAndAStranger.cs";
        IEnumerable<string> sample = Repository.ReadLines(File)
            .SkipWhile(line => !line.StartsWith("/// ", StringComparison.Ordinal));

        Assert.That(Fenced("docs/strategies.md", $"<!-- snippet: {File} -->"), Is.EqualTo(sample));
    }

    [Test]
    public void Package_readme_should_have_no_links_into_the_tree() =>
        Assert.That(MarkdownLinks.Of(Repository.Read("src/PACKAGE.md")), Is.Empty);

    [TestCase("test", "dotnet test NodeGroups.sln -c Release --filter TestCategory!=Slow")]
    [TestCase("cluster", "dotnet run -c Release --project samples/Cluster")]
    public void Commands_in_the_readme_should_be_those_of_the_check(string name, string command)
    {
        Assert.That(Fenced("README.md", $"<!-- command: {name} -->"), Is.EqualTo(new[] { command }));
    }

    private static string[] Fenced(string file, string marker) =>
        [.. Repository.ReadLines(file)
            .SkipWhile(line => line != marker).Skip(1)
            .SkipWhile(line => !line.StartsWith("```", StringComparison.Ordinal)).Skip(1)
            .TakeWhile(line => !line.StartsWith("```", StringComparison.Ordinal))];
}
