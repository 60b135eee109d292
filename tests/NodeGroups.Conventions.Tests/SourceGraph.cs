using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace NodeGroups.Conventions.Tests;

/// <summary>A file that names a type of another file. Paths are relative to the project.</summary>
internal sealed record Mention(string File, string Type, string Declaration);

/// <summary>Which files of a project name the types of which others. Comments, documentation and what a compiler
/// generates do not count; using an extension member does.</summary>
internal static class SourceGraph
{
    public static IReadOnlyList<Mention> OfProject(string project) => Mentions(Compile(project));

    /// <summary>Finds the mentions in source texts by their paths.</summary>
    public static IReadOnlyList<Mention> OfFiles(string assembly, IReadOnlyDictionary<string, string> files) =>
        Mentions(Compile(assembly, files));

    /// <summary>Compiles a project without what its build generates. Paths are relative to the project.</summary>
    public static CSharpCompilation Compile(string project)
    {
        string folder = $"src/{project}";
        Dictionary<string, string> files =
            Repository.Files([folder], ".cs").ToDictionary(path => path[(folder.Length + 1)..], Repository.Read);
        XDocument projectFile = XDocument.Load(Repository.Full($"{folder}/{project}.csproj"));
        foreach (XElement shared in projectFile.Descendants("Compile"))
        {
            string path = shared.Attribute("Include")!.Value;
            files[$"{shared.Attribute("LinkBase")!.Value}/{Path.GetFileName(path)}"] =
                Repository.Read($"{folder}/{path}");
        }

        return Compile(project, files);
    }

    private static CSharpCompilation Compile(string assembly, IReadOnlyDictionary<string, string> files)
    {
        const string implicitUsings = """
            global using System; global using System.Collections.Generic; global using System.IO;
            global using System.Linq; global using System.Threading; global using System.Threading.Tasks;
            """;
        SyntaxTree[] trees = [.. files.Select(file => CSharpSyntaxTree.ParseText(file.Value, path: file.Key))];
        return CSharpCompilation.Create(
            assembly, trees.Append(CSharpSyntaxTree.ParseText(implicitUsings)), References(assembly));
    }

    private static Mention[] Mentions(CSharpCompilation compilation) =>
        [.. compilation.SyntaxTrees.AsParallel()
            .SelectMany(tree => Mentions(tree, compilation.GetSemanticModel(tree)))
            .Distinct()];

    private static IEnumerable<Mention> Mentions(SyntaxTree tree, SemanticModel model) =>
        from name in tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
        let type = TypeOf(model.GetSymbolInfo(name))
        where type is not null
        from declaration in type.DeclaringSyntaxReferences
        let file = declaration.SyntaxTree.FilePath
        where file != tree.FilePath
        select new Mention(tree.FilePath, type.Name, file);

    /// <summary>Returns the outermost type that a name stands for, or null if it names something else.</summary>
    private static ITypeSymbol? TypeOf(SymbolInfo info)
    {
        ITypeSymbol? type = (info.Symbol ?? info.CandidateSymbols.FirstOrDefault()) switch
        {
            INamedTypeSymbol named => named,
            IMethodSymbol { MethodKind: MethodKind.ReducedExtension or MethodKind.Constructor } m => m.ContainingType,
            { ContainingType.IsExtension: true } member => member.ContainingType,
            _ => null,
        };
        while (type?.ContainingType is { } outer)
        {
            type = outer;
        }

        return type?.OriginalDefinition;
    }

    /// <summary>Everything that the tests run with, but the project itself and what stands above it.</summary>
    private static IEnumerable<MetadataReference> References(string assembly) =>
        from path in ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
        let name = Path.GetFileNameWithoutExtension(path)
        where !name.StartsWith("NodeGroups", StringComparison.Ordinal)
            || (name == "NodeGroups.Protocol" && assembly != name)
            || (name == "NodeGroups" && assembly is "NodeGroups.Testing" or "NodeGroups.SignalR" or "NodeGroups.AspNetCore")
        select MetadataReference.CreateFromFile(path);
}
