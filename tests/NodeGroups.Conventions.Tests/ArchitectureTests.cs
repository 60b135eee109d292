using System.Collections.Concurrent;

namespace NodeGroups.Conventions.Tests;

/// <summary>Folders are layers: no two need each other, whatever the way around, and those of the library keep
/// the order of <see cref="Levels"/>. The exceptions stand in Architecture.txt, which may only shrink.</summary>
public sealed class ArchitectureTests
{
    private const string ListPath = "tests/NodeGroups.Conventions.Tests/Architecture.txt";

    private static readonly ConcurrentDictionary<string, IReadOnlyList<Mention>> s_mentions = new();

    [Test]
    public void Library_should_have_one_folder_for_each_level()
    {
        IEnumerable<string> folders = Repository.Files(["src/NodeGroups"], ".cs").Select(path => path.Split('/')[2]);

        Assert.That(folders.Distinct(), Is.EquivalentTo(Levels.Folders));
    }

    [Test]
    [Category("Slow")]
    public void Library_should_keep_the_order_of_its_levels()
    {
        IEnumerable<string> forbidden = MentionsOf("NodeGroups")
            .Where(mention => !Levels.Allow(mention.File, mention.Declaration))
            .Select(mention => Line("NodeGroups", mention));

        Assert.That(forbidden.Except(Repository.ReadLines(ListPath)), Is.Empty,
            "Each of these files names a type of a higher level or of another capability. See docs/internals/design.md.");
    }

    [TestCase("Api/Node/A.cs", "Core/Calls/B.cs", ExpectedResult = true)]
    [TestCase("Core/Calls/A.cs", "Api/Node/B.cs", ExpectedResult = true)]
    [TestCase("Hosting/A.cs", "Capabilities/Values/B.cs", ExpectedResult = true)]
    [TestCase("Capabilities/Values/A.cs", "Capabilities/Values/Sync/B.cs", ExpectedResult = true)]
    [TestCase("Capabilities/SharedSettings/A.cs", "Capabilities/Values/B.cs", ExpectedResult = true)]
    [TestCase("Capabilities/Values/A.cs", "Capabilities/SharedSettings/B.cs", ExpectedResult = false)]
    [TestCase("Capabilities/Owners/A.cs", "Capabilities/Values/B.cs", ExpectedResult = false)]
    [TestCase("Api/Values/A.cs", "Capabilities/Values/B.cs", ExpectedResult = false)]
    [TestCase("Core/Calls/A.cs", "Capabilities/Values/B.cs", ExpectedResult = false)]
    [TestCase("Capabilities/Owners/A.cs", "Node/Groups/B.cs", ExpectedResult = false)]
    [TestCase("Node/A.cs", "Hosting/B.cs", ExpectedResult = false)]
    public bool Levels_should_allow_no_mention_upwards_or_across_capabilities(string file, string declaration) =>
        Levels.Allow(file, declaration);

    [TestCase("NodeGroups.Protocol")]
    [TestCase("NodeGroups")]
    [TestCase("NodeGroups.Simulation")]
    [TestCase("NodeGroups.Testing")]
    [TestCase("NodeGroups.SignalR")]
    [TestCase("NodeGroups.AspNetCore")]
    [Category("Slow")]
    public void Folders_should_form_no_circle(string project)
    {
        IReadOnlyList<Mention> mentions = MentionsOf(project);
        HashSet<string> excused = [.. Repository.ReadLines(ListPath).Where(line => line.StartsWith($"{project}/"))];

        IReadOnlyList<Mention> circle =
            FolderCircles.Shortest(mentions.Where(mention => !excused.Contains(Line(project, mention))));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(mentions, Has.Count.GreaterThan(50));
            Assert.That(circle.Select(mention => $"{mention.File} names {mention.Type} of {mention.Declaration}"),
                Is.Empty, "a circle of folders");
            Assert.That(excused.Except(mentions.Select(mention => Line(project, mention))), Is.Empty,
                $"gone from the code: remove these lines from {ListPath}");
        }
    }

    [Test]
    public void Shortest_circle_should_be_found()
    {
        IReadOnlyList<Mention> mentions = SourceGraph.OfFiles("Example", new Dictionary<string, string>
        {
            ["Low/A.cs"] = "namespace N.Low; class A { /* D */ static int Size => N.Middle.B.Size; }",
            ["Middle/B.cs"] = "namespace N.Middle; class B { public static int Size => 1; C? _c; }",
            ["High/C.cs"] = "namespace N.Middle; class C { N.Low.A? _a; D? _d; }",
            ["High/D.cs"] = "namespace N.Middle; class D { C? _c; }",
        });

        Assert.That(FolderCircles.Shortest(mentions).Select(mention => mention.File),
            Is.EquivalentTo(["Low/A.cs", "Middle/B.cs", "High/C.cs"]));
        Assert.That(FolderCircles.Shortest(mentions.Where(mention => mention.File != "High/C.cs")), Is.Empty);
    }

    [Test]
    public void Member_of_an_extension_block_should_count_as_a_mention([Values("Size", "Measure()")] string member)
    {
        IReadOnlyList<Mention> mentions = SourceGraph.OfFiles("Example", new Dictionary<string, string>
        {
            ["Low/A.cs"] = $$"""class A { int _size = "".{{member}}; }""",
            ["High/B.cs"] = "static class B { extension(string s) { public int Size => 1; public int Measure() => 1; } }",
        });

        Assert.That(mentions, Is.EqualTo([new Mention("Low/A.cs", "B", "High/B.cs")]));
    }

    private static IReadOnlyList<Mention> MentionsOf(string project) => s_mentions.GetOrAdd(project, SourceGraph.OfProject);

    private static string Line(string project, Mention mention) => $"{project}/{mention.File} {mention.Type}";
}
