using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace NodeGroups.Conventions.Tests;

/// <summary>A node uses its own clock and random numbers alone, so that a simulator can run it.</summary>
public sealed class VirtualTimeTests
{
    private static readonly HashSet<string> s_words =
    [
        "Shared", "System", "Stopwatch", "Now", "UtcNow", "Today", "TickCount", "TickCount64", "Sleep", "CancelAfter",
        "Delay", "WaitAsync", "NewGuid", "RandomNumberGenerator",
    ];

    /// <summary>Files and folders that may use real time or chance, and why.</summary>
    private static readonly Dictionary<string, string> s_excused = new()
    {
        ["Core/Addresses/HostResolver.cs"] = "name servers answer in real time",
        ["Api/Node/NodeOptions.cs"] = "the default of the option",
        ["Api/Transport/TransportContext.cs"] = "the default of the option",
        ["Api/Processes/"] = "processes",
        ["Capabilities/Processes/"] = "processes",
        ["Core/Settings/ClusterKey.cs"] = "creates a key, which no node does",
        ["Core/Buffers/BufferPool.cs"] = "the default of the shared pool, which a virtual run replaces",
        ["Core/Scheduling/LoopGuard.cs"] = "pauses without a timer if the process has no memory for one",
        ["Core/Scheduling/PoolWatch.cs"] = "watches real threads; only the platform of the process has one",
        ["Core/Scheduling/ProcessPlatform.cs"] = "the platform of the process",
        ["Core/Transport/Tls/"] = "certificates",
        ["Core/Transport/Tcp/"] = "sockets",
    };

    [Test]
    [Category("Slow")]
    public void Node_should_use_no_clock_and_no_chance_but_its_own()
    {
        string[] found = [.. Find(SourceGraph.Compile("NodeGroups"))];

        using (Assert.EnterMultipleScope())
        {
            Assert.That(found.Where(use => !s_excused.Keys.Any(use.StartsWith)), Is.Empty);
            Assert.That(s_excused.Keys.Where(path => !found.Any(use => use.StartsWith(path))), Is.Empty, "not needed");
        }
    }

    private static IEnumerable<string> Find(CSharpCompilation compilation) =>
        from tree in compilation.SyntaxTrees.AsParallel()
        let model = compilation.GetSemanticModel(tree)
        from node in tree.GetRoot().DescendantNodes()
        where node is SimpleNameSyntax name
            ? s_words.Contains(name.Identifier.Text)
            : node is BaseObjectCreationExpressionSyntax { ArgumentList.Arguments.Count: > 0 }
        let symbol = model.GetSymbolInfo(node).Symbol
        where symbol is not null && IsReal(symbol)
        select $"{tree.FilePath}: {symbol.ContainingType?.Name}.{symbol.Name}";

    private static bool IsReal(ISymbol symbol) => symbol switch
    {
        INamedTypeSymbol type => type.Name is "Stopwatch" or "RandomNumberGenerator",
        IPropertySymbol property => $"{property.ContainingType.Name}.{property.Name}" is
            "Random.Shared" or "TimeProvider.System" or "DateTime.Now" or "DateTime.UtcNow" or "DateTime.Today"
            or "DateTimeOffset.Now" or "DateTimeOffset.UtcNow" or "Environment.TickCount" or "Environment.TickCount64",
        IMethodSymbol method => method.Name is "Sleep" or "CancelAfter" or "NewGuid" || LacksProvider(method),
        _ => false,
    };

    /// <summary>Returns whether a method waits for a time and has an overload that takes the clock.</summary>
    private static bool LacksProvider(IMethodSymbol method) =>
        method.Parameters.Any(parameter => parameter.Type.Name is "TimeSpan")
        && !TakesProvider(method)
        && method.ContainingType.GetMembers(method.Name).OfType<IMethodSymbol>().Any(TakesProvider);

    private static bool TakesProvider(IMethodSymbol method) =>
        method.Parameters.Any(parameter => parameter.Type.Name == "TimeProvider");
}
