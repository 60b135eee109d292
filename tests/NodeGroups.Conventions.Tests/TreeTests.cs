using System.Text.Json;

namespace NodeGroups.Conventions.Tests;

/// <summary>What the tree must hold, and what it must not.</summary>
public sealed class TreeTests
{
    private static readonly string[] CodeFolders = ["src", "tests", "samples", "benchmarks", "eng"];

    private static IEnumerable<string> Documents =>
        Repository.Files(["docs", "src", "tests", "samples", "benchmarks", "eng"], ".md")
            .Concat(["README.md", "CONTRIBUTING.md", "CHANGELOG.md"]);

    [Test]
    public void Solution_should_hold_every_project()
    {
        string solution = Repository.Read("NodeGroups.sln").Replace('\\', '/');
        IEnumerable<string> missing = Repository.Files(["src", "tests", "samples", "benchmarks"], ".csproj")
            .Where(project => !project.StartsWith("samples/Aspire/", StringComparison.Ordinal)) // a large download
            .Where(project => !project.StartsWith("benchmarks/NodeGroups.Frameworks/", StringComparison.Ordinal)) // the same
            .Where(project => !solution.Contains($"\"{project}\"", StringComparison.Ordinal));

        Assert.That(missing, Is.Empty);
    }

    /// <summary>On Windows, MSBuild takes a path with other slashes for another project.</summary>
    [TestCase("src/Packages.slnf")]
    [TestCase("tests/Core.slnf")]
    public void Solution_filter_should_spell_its_projects_as_the_solution_does(string file)
    {
        string solution = Repository.Read("NodeGroups.sln");
        JsonElement projects = JsonElement.Parse(Repository.Read(file)).GetProperty("solution").GetProperty("projects");

        IEnumerable<string?> misspelled = projects.EnumerateArray().Select(project => project.GetString())
            .Where(project => !solution.Contains($"\"{project}\"", StringComparison.Ordinal));

        Assert.That(misspelled, Is.Empty);
    }

    [Test]
    public void Intended_differences_should_be_those_since_the_newest_release()
    {
        string newest = Repository.ReadLines("eng/releases.txt").Last().Split(' ')[0];

        Assert.That(
            Repository.Read("eng/intended-differences.txt"), Does.StartWith($"# What is worse than in {newest} "));
    }

    [Test]
    public void Package_sources_should_be_left_to_the_machine()
    {
        string config = Repository.Read("nuget.config");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(config, Does.Not.Contain("://"));
            Assert.That(config, Does.Not.Contain("packageSources>"));
        }
    }

    // Put together from halves, so that this file does not hold the words it looks for.
    [TestCase("TO" + "DO")]
    [TestCase("FIX" + "ME")]
    [TestCase("NotImplemented" + "Exception")]
    [TestCase(
        "Thread." + "Sleep",
        "src/NodeGroups.Testing/", // It parks threads, and waits for a debugger.
        "tests/Hosts/CatalogApp/", // Its requests hold their threads, which limits its capacity.
        "tests/Hosts/SessionApp/", // Its page starves the thread pool, as a blocking application does.
        "src/Shared/LoopGuard.cs")] // It has to pause without memory for a timer.
    [TestCase("#pragma warning disable " + "CS1591")]
    public void Code_should_not_hold(string word, params string[] excusedFolders)
    {
        IEnumerable<string> places = Repository.Files(CodeFolders, ".cs", ".csproj", ".props", ".targets")
            .Where(path => !excusedFolders.Any(folder => path.StartsWith(folder, StringComparison.Ordinal)))
            .Where(path => Repository.Read(path).Contains(word, StringComparison.Ordinal));

        Assert.That(places, Is.Empty);
    }

    [Test]
    public void Imports_should_be_sorted_with_those_of_the_system_first()
    {
        Assert.That(Repository.Files(CodeFolders, ".cs").Where(path => !AreSorted(ImportsOf(path))), Is.Empty);

        static string[] ImportsOf(string path) =>
        [
            .. Repository.ReadLines(path).Select(line => line.TrimEnd(';').Split(' '))
                .Where(words => words is ["using", _]).Select(words => words[1]),
        ];

        static bool AreSorted(string[] imports) => imports.SequenceEqual(imports
            .OrderBy(name => name.Split('.')[0] != "System")
            .ThenBy(name => name, StringComparer.OrdinalIgnoreCase));
    }

    [Test]
    public void Samples_should_state_what_they_show()
    {
        IEnumerable<string> silent = Repository.Files(["samples"], ".csproj")
            .Select(project => Path.GetDirectoryName(project)!)
            .Where(folder => File.Exists(Repository.Full($"{folder}/Program.cs"))
                ? !Repository.Read($"{folder}/Program.cs").StartsWith("// ", StringComparison.Ordinal)
                : !File.Exists(Repository.Full($"{folder}/README.md")));

        Assert.That(silent, Is.Empty, "A comment at the top of Program.cs says what a sample shows, else a README.md.");
    }

    /// <summary>At its prompt, zsh passes a comment to the command as arguments.</summary>
    [Test]
    public void Shell_blocks_should_have_no_comments()
    {
        IEnumerable<string> commented =
            from path in Documents
            from block in Repository.Read(path).Split("```").Where(static (_, index) => int.IsOddInteger(index))
            let lines = block.Split('\n')
            where lines[0] is "bash" or "sh" or "shell"
            from line in lines
            where line.StartsWith('#') || line.Contains(" #", StringComparison.Ordinal)
            select $"{path}: {line}";

        Assert.That(commented, Is.Empty, "Move each comment into the text.");
    }

    [Test]
    public void Documents_should_link_to_files_and_headings_that_exist()
    {
        List<string> broken = [];
        foreach (string path in Documents)
        {
            string folder = Path.GetDirectoryName(path) ?? "";
            foreach ((string target, string heading) in MarkdownLinks.Of(Repository.Read(path)))
            {
                string full = Repository.Full(target.Length == 0 ? path : Path.Combine(folder, target));
                if ((!File.Exists(full) && !Directory.Exists(full))
                    || (heading.Length > 0 && !MarkdownLinks.Headings(Repository.Read(full)).Contains(heading)))
                {
                    broken.Add($"{path}: {target}#{heading}");
                }
            }
        }

        Assert.That(broken, Is.Empty);
    }

    [Test]
    public void Comments_should_link_to_pages_and_headings_that_exist()
    {
        (string Page, string Heading)[] links =
            [.. Repository.Files(["src"], ".cs").SelectMany(path => MarkdownLinks.OfComments(Repository.Read(path)))];

        Assert.That(links, Is.Not.Empty);
        Assert.That(links.Where(link => !Exists(link.Page, link.Heading)), Is.Empty);

        static bool Exists(string page, string heading) => File.Exists(Repository.Full(page))
            && (heading.Length == 0 || MarkdownLinks.Headings(Repository.Read(page)).Contains(heading));
    }
}
