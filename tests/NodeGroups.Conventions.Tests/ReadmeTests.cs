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

    [TestCase("docs/strategies.md", "samples/CustomStrategy/NeighboursAndAStranger.cs")]
    [TestCase("docs/web-farm.md", "samples/WebFarm/NightlyReport.cs")]
    [TestCase("docs/web-farm.md", "samples/WebFarm/CacheTicketStore.cs")]
    public void Class_in_the_manual_should_be_the_sample(string page, string file)
    {
        IEnumerable<string> sample = Repository.ReadLines(file)
            .SkipWhile(line => !line.StartsWith("/// ", StringComparison.Ordinal));

        Assert.That(Fenced(page, $"<!-- snippet: {file} -->"), Is.EqualTo(sample));
    }

    [Test]
    public void Package_readme_should_have_no_links_into_the_tree() =>
        Assert.That(MarkdownLinks.Of(Repository.Read("src/PACKAGE.md")), Is.Empty);

    [TestCase("test", "dotnet test tests/Core.slnf -c Release --filter TestCategory!=Slow")]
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
