namespace NodeGroups.Conventions.Tests;

/// <summary>Folders are layers: no two need each other, whatever the way around. Mentions that still close a circle
/// stand in Architecture.txt, which may only shrink.</summary>
public sealed class ArchitectureTests
{
    private const string ListPath = "tests/NodeGroups.Conventions.Tests/Architecture.txt";

    [TestCase("NodeGroups.Protocol")]
    [TestCase("NodeGroups")]
    [TestCase("NodeGroups.Simulation")]
    [TestCase("NodeGroups.Testing")]
    [TestCase("NodeGroups.SignalR")]
    [Category("Slow")]
    public void Folders_should_form_no_circle(string project)
    {
        IReadOnlyList<Mention> mentions = SourceGraph.OfProject(project);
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

    private static string Line(string project, Mention mention) => $"{project}/{mention.File} {mention.Type}";
}
