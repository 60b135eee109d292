using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace NodeGroups.Conventions.Tests;

/// <summary>An example of a document.</summary>
/// <param name="Page">The document's path.</param>
/// <param name="Text">The whole document.</param>
/// <param name="Code">The place of the example in it.</param>
internal sealed record ManualExample(string Page, string Text, Group Code);

/// <summary>The C# examples of the documents, by page and heading, and the assembly that they make together.</summary>
internal static partial class ManualExamples
{
    private const string Folder = "tests/NodeGroups.Conventions.Tests/Examples";
    private static readonly Lazy<CSharpCompilation> s_compilation = new(Compile);
    private static readonly Lazy<Assembly> s_assembly = new(Emit);

    /// <summary>Gets today's examples. The tutorial shows whole programs, which eng/check-tutorial.sh runs.</summary>
    public static IReadOnlyDictionary<string, ManualExample> All { get; } =
        Find(ListPages(tree: "").Except(["docs/getting-started.md"]));

    /// <summary>Gets the statements that run after an example, with the line before them.</summary>
    public static IReadOnlyDictionary<string, (string Code, int Line)> Checks { get; } = ReadChecks();

    public static CSharpCompilation Compilation => s_compilation.Value;

    public static ExampleProgram CreateProgram(string name) =>
        (ExampleProgram)s_assembly.Value.CreateInstance($"{NamespaceOf(name)}.Example")!;

    /// <summary>Compiles the examples of another version, with its tutorial, against today's library.</summary>
    /// <param name="tree">The path of that version's files, with a final slash.</param>
    /// <remarks>The examples do not run, so they call the real classes instead of <see cref="ExampleStarter"/>.
    /// </remarks>
    public static CSharpCompilation CompileFrom(string tree) =>
        Compile(Find(ListPages(tree)), StandIn().Replace(Repository.Read($"{tree}{Folder}/Examples.txt"), ""));

    private static string[] ListPages(string tree) =>
        [.. Repository.Files([$"{tree}docs"], ".md"), $"{tree}README.md", $"{tree}src/PACKAGE.md"];

    private static Dictionary<string, ManualExample> Find(IEnumerable<string> pages)
    {
        Dictionary<string, ManualExample> found = [];
        foreach (string page in pages)
        {
            string text = Repository.Read(page);
            foreach (Match block in Block().Matches(text))
            {
                string name = $"{page}: {Heading().Matches(text[..block.Index])[^1].Groups["text"].Value}";
                int number = 1;
                while (!found.TryAdd(number == 1 ? name : $"{name} ({number})", new(page, text, block.Groups["code"])))
                {
                    number++;
                }
            }
        }

        return found;
    }

    private static Dictionary<string, (string Code, int Line)> ReadChecks()
    {
        string text = Repository.Read($"{Folder}/ExampleChecks.txt");
        return Check().Matches(text).ToDictionary(
            check => check.Groups["name"].Value,
            check => (check.Groups["code"].Value, text.AsSpan(0, check.Groups["code"].Index).Count('\n') + 1));
    }

    private static CSharpCompilation Compile() => Compile(All, Repository.Read($"{Folder}/Examples.txt"));

    private static CSharpCompilation Compile(
        IReadOnlyDictionary<string, ManualExample> examples, string names) => CSharpCompilation.Create(
        "Examples",
        examples.Select(example => Parse(Wrap(example.Key, example.Value), example.Value.Page))
            .Prepend(Parse(names, "Examples.txt")),
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(file => MetadataReference.CreateFromFile(file)),
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary));

    /// <summary>Writes the assembly into a file, from which the process of a virtual run loads its scenario.</summary>
    private static Assembly Emit()
    {
        string file = Path.Combine(AppContext.BaseDirectory, $"{Compilation.AssemblyName}.dll");
        using (FileStream assembly = File.Create(file))
        {
            EmitResult result =
                Compilation.Emit(assembly, options: new(debugInformationFormat: DebugInformationFormat.Embedded));
            IEnumerable<Diagnostic> errors = result.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error);
            Assert.That(errors, Is.Empty, "The examples do not compile.");
        }

        return Assembly.LoadFrom(file);
    }

    private static SyntaxTree Parse(string code, string path) =>
        CSharpSyntaxTree.ParseText(code, path: path, encoding: Encoding.UTF8);

    private static string Wrap(string name, ManualExample example)
    {
        Group code = example.Code;
        string body = Using().Replace(code.Value, "");
        int line = example.Text.AsSpan(0, code.Index).Count('\n') + 1 + code.Value.Count(c => c == '\n')
            - body.Count(c => c == '\n');
        int types = TypeDeclaration().Match(body) is { Success: true } type ? type.Index : body.Length;
        int typesLine = line + body.AsSpan(0, types).Count('\n');
        (string check, int checkLine) = Checks.GetValueOrDefault(name, ("", 1));
        return $$"""
            {{string.Concat(Using().Matches(code.Value))}}
            namespace {{NamespaceOf(name)}}
            {
            internal sealed class Example : Names
            {
            public override async System.Threading.Tasks.Task<object> RunAsync()
            {
            #line {{line}} "{{example.Page}}"
            {{body[..types]}}
            #line {{checkLine}} "ExampleChecks.txt"
            {{check}}
            return null;
            }
            }
            #line {{typesLine}} "{{example.Page}}"
            {{body[types..]}}
            }
            """;
    }

    private static string NamespaceOf(string name) => NotInNames().Replace(name, "_");

    [GeneratedRegex(@"^```csharp\n(?<code>.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^#+ (?<text>.*)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"^== (?<name>[^\n]*)\n(?<code>.*?)(?=^== |\z)", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Check();

    [GeneratedRegex(@"^using [\w.]+;\n\n?", RegexOptions.Multiline)]
    private static partial Regex Using();

    [GeneratedRegex(@"^(/// <summary>|record |(public |static |sealed )*class )", RegexOptions.Multiline)]
    private static partial Regex TypeDeclaration();

    [GeneratedRegex(@"^ *protected ExampleStarter .*$", RegexOptions.Multiline)]
    private static partial Regex StandIn();

    [GeneratedRegex(@"\W")]
    private static partial Regex NotInNames();
}
