using Microsoft.CodeAnalysis;

namespace NodeGroups.Conventions.Tests;

/// <summary>The C# examples of the documents compile and run. An example is the body of a method, with types below it;
/// Examples.txt declares the names that it does not, and ExampleChecks.txt what holds after it.</summary>
public sealed class ExampleTests
{
    /// <summary>Each takes well below a second. An example that does not end would hold up the run.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(1);

    private static IEnumerable<string> Names => ManualExamples.All.Keys;

    [Test]
    public void Examples_should_compile()
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That(ListErrors(ManualExamples.Compilation), Is.Empty);
            Assert.That(Names.Count(), Is.GreaterThan(10));
            Assert.That(ManualExamples.Checks.Keys.Except(Names), Is.Empty, "checks of examples that do not exist");
        }
    }

    [Test]
    [Explicit("eng/check-released-programs.sh takes the release's manual from git, and then runs this test.")]
    public void Examples_of_the_newest_release_should_compile()
    {
        const string Tree = "artifacts/released-programs/";
        int blocks = Repository.Files([Tree], ".md")
            .Where(page => !page.StartsWith($"{Tree}samples/", StringComparison.Ordinal))
            .Sum(page => Repository.ReadLines(page).Count(line => line == "```csharp"));

        Compilation compilation = ManualExamples.CompileFrom(Tree);
        int examples = compilation.GetSymbolsWithName("Example", SymbolFilter.Type).Count();

        using (Assert.EnterMultipleScope())
        {
            Assert.That(ListErrors(compilation), Is.Empty);
            Assert.That(examples, Is.EqualTo(blocks).And.GreaterThan(10), "compiled examples");
        }
    }

    [TestCaseSource(nameof(Names))]
    [Category("Slow")]
    public async Task Example_should_run(string name)
    {
        ManualExample example = ManualExamples.All[name];
        await using ExampleCluster cluster = await ExampleCluster.StartAsync(example);
        ExampleProgram program = ManualExamples.CreateProgram(name);
        program.Cluster = cluster;

        object? exitCode = await program.RunToEndAsync().WaitAsync(s_limit);

        Assert.That(exitCode, Is.Null.Or.EqualTo(NodeExitCode.Success));
    }

    private static IEnumerable<string> ListErrors(Compilation compilation) => compilation.GetDiagnostics()
        .Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)
        .Select(diagnostic => diagnostic.ToString());
}
