namespace NodeGroups.Transport;

/// <summary>Parses the cluster keys in a setting or file, and explains what is wrong with any other text in
/// it.</summary>
/// <remarks>No message quotes the text: any part of it can be a secret.</remarks>
internal static class KeyText
{
    private const string Prefix = ClusterKey.Prefix;

    /// <summary>How a key begins in base64, as Kubernetes shows a secret.</summary>
    private const string Base64Prefix = "bmdrZXkx";

    private const string Remedy = "Create a key with ClusterSecurity.CreateKey() or --create-key.";

    private static readonly char[] s_separators = [',', ';', ' ', '\t', '\r', '\n', '\ufeff'];
    private static readonly char[] s_quotes = ['"', '\'', '`', '\u2018', '\u2019', '\u201c', '\u201d', '\u201e'];

    /// <inheritdoc cref="ClusterKey.ParseAll"/>
    public static IReadOnlyList<ClusterKey> Read(string text) => Complete(ReadLine(text, ClusterKey.IsIn(text)), "");

    /// <inheritdoc cref="ClusterKey.ParseFile"/>
    public static IReadOnlyList<ClusterKey> ReadFile(string path, string content)
    {
        ListLine[] lines = [.. ListLine.Split(content)];
        bool isMoreThanPassword = ClusterKey.IsIn(content)
            || lines.Sum(static line => line.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Length) > 1;
        List<ClusterKey> keys = [];
        foreach (ListLine line in lines)
        {
            try
            {
                keys.AddRange(ReadLine(line.Text, isMoreThanPassword));
                ThrowIfKeyIsJoinedTo(line.Comment);
            }
            catch (FormatException exception)
            {
                throw new FormatException($"{path}: line {line.Number}: {exception.Message}", exception);
            }
        }

        return Complete(keys, $"{path}: ");
    }

    private static ClusterKey[] Complete(List<ClusterKey> keys, string place) => keys.Count > 0
        ? [.. keys.DistinctBy(static key => Convert.ToHexString(key.Secret))]
        : throw new FormatException($"{place}The cluster key is empty. {Remedy}");

    private static List<ClusterKey> ReadLine(string text, bool isMoreThanPassword)
    {
        List<ClusterKey> keys = [];
        foreach (string word in text.Split(
            s_separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (!word.StartsWith(Prefix, StringComparison.Ordinal))
            {
                throw new FormatException(Explain(word, isMoreThanPassword));
            }

            // Concatenating files without a final line break fuses their keys.
            ReadOnlySpan<char> rest = word;
            while (rest.Length > ClusterKey.Length
                && rest[ClusterKey.Length..].StartsWith(Prefix, StringComparison.Ordinal))
            {
                keys.Add(ClusterKey.Parse(rest[..ClusterKey.Length]));
                rest = rest[ClusterKey.Length..];
            }

            keys.Add(ClusterKey.Parse(rest));
        }

        return keys;
    }

    /// <summary>Throws if a key is fused to the end of a comment, as when it was appended to a file without a final
    /// line break. The key is not used, because a commented-out key must never be accepted.</summary>
    private static void ThrowIfKeyIsJoinedTo(string comment)
    {
        int start = comment.LastIndexOf(Prefix, StringComparison.Ordinal);
        if (start > 0 && comment.Length - start >= ClusterKey.Length && !SetsKeyApart(comment[start - 1]))
        {
            throw new FormatException(
                "A comment ends in what looks like a cluster key, so a line break may be missing. Move the key to its "
                + "own line. If the text is meant to be part of the comment, put a space before the text.");
        }
    }

    /// <summary>Returns whether people write this character before a commented-out key. Any other character may be the
    /// end of a word or of another key.</summary>
    private static bool SetsKeyApart(char before) => char.IsWhiteSpace(before)
        || before is '#' or '=' or ':' or '(' or '[' or '<'
        || s_separators.Contains(before) || s_quotes.Contains(before);

    /// <summary>Explains why a word is not a key. It suggests creating a key only if the text may be a password,
    /// because a new key would cut the node off from an existing cluster.</summary>
    private static string Explain(string word, bool isMoreThanPassword) =>
        word.StartsWith("ngkey", StringComparison.Ordinal)
            ? "The cluster key has a format that this version does not support. Upgrade the node."
        : word.TrimStart(s_quotes).StartsWith(Prefix, StringComparison.Ordinal)
            ? "The cluster key is enclosed in quotes. Remove the quotes."
        : word.Contains(Prefix, StringComparison.Ordinal)
            ? $"The cluster key is preceded by other text. Remove everything before '{Prefix}'."
        : word.TrimStart(s_quotes).StartsWith(Base64Prefix, StringComparison.Ordinal)
            ? $"The cluster key is base64-encoded. Decode it, so that it begins with '{Prefix}'."
        : isMoreThanPassword
            ? "Found text that is not a cluster key, such as build output. Remove that text. A cluster key begins with "
                + $"'{Prefix}'."
        : $"A cluster key must begin with '{Prefix}'. A password is not accepted, because anyone who observes a "
            + "connection could guess it. " + Remedy;
}
