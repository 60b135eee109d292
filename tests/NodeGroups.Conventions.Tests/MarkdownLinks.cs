using System.Text.RegularExpressions;

namespace NodeGroups.Conventions.Tests;

/// <summary>Finds the links of a Markdown text that point into the tree, and the headings they can name.</summary>
internal static partial class MarkdownLinks
{
    public static IEnumerable<(string Target, string Heading)> Of(string text) =>
        Link().Matches(text)
            .Select(match => match.Groups[1].Value)
            .Where(link => !link.Contains("://", StringComparison.Ordinal))
            .Select(link => link.Split('#'))
            .Select(parts => (parts[0], parts.Length > 1 ? parts[1] : ""));

    /// <summary>The links of XML comments. Their targets are paths from the root.</summary>
    public static IEnumerable<(string Target, string Heading)> OfComments(string code) =>
        CommentLink().Matches(code).Select(match => (match.Groups["page"].Value, match.Groups["heading"].Value));

    /// <summary>The headings as links name them: lower case, hyphens for spaces, no punctuation.</summary>
    public static IEnumerable<string> Headings(string text) =>
        Heading().Matches(text)
            .Select(match => Punctuation().Replace(match.Groups[1].Value.ToLowerInvariant(), "").Replace(' ', '-'));

    [GeneratedRegex(@"href=""\.\./(?<page>docs/[^""#]+)#?(?<heading>[^""]*)")]
    private static partial Regex CommentLink();

    [GeneratedRegex(@"\]\(([^)\s]+)\)", RegexOptions.CultureInvariant)]
    private static partial Regex Link();

    [GeneratedRegex("^#+ (.*)$", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]", RegexOptions.CultureInvariant)]
    private static partial Regex Punctuation();
}
