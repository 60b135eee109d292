using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace NodeGroups.Conventions.Tests;

/// <summary>Reads the XML comments of the packages as Markdown for a page in <c>docs/reference</c>.</summary>
/// <remarks>It reads the sources, because a source generator can replace the comment of a partial method.</remarks>
internal static partial class SourceComments
{
    private static readonly Lazy<ILookup<string, MemberDeclarationSyntax>> s_members = new(FindMembers);

    /// <summary>Returns one element of a member's comment, such as <c>remarks</c>; an empty text if it has none.</summary>
    public static string Read(MemberInfo member, string element)
    {
        MemberDeclarationSyntax declaration = s_members.Value[$"{member.DeclaringType!.Name.Split('`')[0]}.{member.Name}"].Single();
        IEnumerable<string> lines = declaration.GetLeadingTrivia().ToFullString().Split('\n', StringSplitOptions.TrimEntries)
            .Where(static line => line.StartsWith("///", StringComparison.Ordinal))
            .Select(static line => line[3..]);
        XElement? found = XElement.Parse($"<comment>{string.Concat(lines)}</comment>", LoadOptions.PreserveWhitespace).Element(element);
        return found is null ? "" : Spaces().Replace(ToMarkdown(found), " ").Trim();
    }

    private static string ToMarkdown(XNode node)
    {
        if (node is not XElement element)
        {
            return (node as XText)?.Value ?? "";
        }

        string content = string.Concat(element.Nodes().Select(ToMarkdown));
        return element.Name.LocalName switch
        {
            "c" => $"`{content}`",
            "see" when element.Attribute("href") is { } link => $"[{content}]({FromReference(link.Value)})",
            "see" => $"`{element.Attributes().Single().Value}`",
            _ => content,
        };
    }

    /// <summary>A comment links to a page as the site's folder <c>api</c> does.</summary>
    private static string FromReference(string link) => Path.GetRelativePath("docs/reference", Path.Combine("api", link)).Replace('\\', '/');

    private static ILookup<string, MemberDeclarationSyntax> FindMembers() => Repository.Files(["src"], ".cs")
        .SelectMany(static file => CSharpSyntaxTree.ParseText(Repository.Read(file)).GetRoot()
            .DescendantNodes(static node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or BaseTypeDeclarationSyntax)
            .OfType<MemberDeclarationSyntax>())
        .ToLookup(static member => $"{(member.Parent as BaseTypeDeclarationSyntax)?.Identifier}.{NameOf(member)}");

    private static SyntaxToken NameOf(MemberDeclarationSyntax member) => member switch
    {
        MethodDeclarationSyntax method => method.Identifier,
        PropertyDeclarationSyntax property => property.Identifier,
        FieldDeclarationSyntax field => field.Declaration.Variables[0].Identifier,
        EnumMemberDeclarationSyntax value => value.Identifier,
        _ => default,
    };

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
