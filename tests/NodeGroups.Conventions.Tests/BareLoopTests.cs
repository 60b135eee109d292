using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace NodeGroups.Conventions.Tests;

/// <summary>A loop whose task is discarded would end in silence at its first exception, so a guard runs it.</summary>
public sealed class BareLoopTests
{
    /// <summary>Loops that start without a guard, and why.</summary>
    private static readonly Dictionary<string, string> s_excused = new()
    {
        ["TcpConnection.WriteAsync"] = "closes its connection after any exception",
    };

    [Test]
    [Category("Slow")]
    public void Loops_that_nobody_awaits_should_have_a_guard()
    {
        string[] found = [.. Find(SourceGraph.Compile("NodeGroups")).Distinct()];

        Assert.That(found, Is.EquivalentTo(s_excused.Keys), "Start a loop with Loops.Start or Loops.RunAsync.");
    }

    /// <summary>If its constructor runs out of memory, its finalizer throws, which ends the process.</summary>
    [Test]
    public void Library_should_use_no_periodic_timer()
    {
        IEnumerable<string> places = Repository.Files(["src"], ".cs")
            .Where(path => !path.StartsWith("src/NodeGroups.Testing/", StringComparison.Ordinal))
            .Where(path => Repository.Read(path).Contains(nameof(PeriodicTimer), StringComparison.Ordinal));

        Assert.That(places, Is.Empty, "Await Task.Delay in a loop.");
    }

    private static IEnumerable<string> Find(CSharpCompilation compilation) =>
        from tree in compilation.SyntaxTrees.AsParallel()
        let model = compilation.GetSemanticModel(tree)
        from discard in tree.GetRoot().DescendantNodes().OfType<AssignmentExpressionSyntax>()
        where discard is { Left: IdentifierNameSyntax { Identifier.Text: "_" }, Right: InvocationExpressionSyntax }
        let methods = discard.Right.DescendantNodes().OfType<SimpleNameSyntax>()
            .Select(name => model.GetSymbolInfo(name).Symbol).OfType<IMethodSymbol>().ToArray()
        where !methods.Any(method => method.ContainingType.Name == "LoopGuard")
        from method in methods
        where method.DeclaringSyntaxReferences.Any(declaration => Loops(declaration.GetSyntax()))
            || (ReferenceEquals(method, methods[0]) && Loops(discard.Right))
        select $"{method.ContainingType.Name}.{method.Name}";

    private static bool Loops(SyntaxNode code) => code.DescendantNodes().Any(node => node switch
    {
        CommonForEachStatementSyntax each => each.AwaitKeyword.IsKind(SyntaxKind.AwaitKeyword),
        WhileStatementSyntax or DoStatementSyntax or ForStatementSyntax =>
            node.DescendantNodes().OfType<AwaitExpressionSyntax>().Any(),
        _ => false,
    });
}
