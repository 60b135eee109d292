using System.Text.RegularExpressions;

namespace NodeGroups.Transport;

/// <summary>A certificate or key in a PEM file.</summary>
/// <param name="Label">The words after <c>BEGIN</c>.</param>
/// <param name="Body">The text between the two markers.</param>
/// <param name="Location">The file and the line at which it begins.</param>
internal sealed record PemBlock(string Label, string Body, string Location)
{
    private string Advice =>
        Body.Contains("\\n", StringComparison.Ordinal)
            ? "Its line breaks are escaped as \\n, as in JSON. Decode it with jq -r."
        : Body.Contains('#', StringComparison.Ordinal)
            ? "A # does not comment out a PEM block. Remove the whole block instead."
        : "The block is incomplete, or contains other text.";

    /// <exception cref="InvalidDataException">The body is not base64.</exception>
    public byte[] Decode()
    {
        try
        {
            return Convert.FromBase64String(Body);
        }
        catch (FormatException exception)
        {
            throw new InvalidDataException(
                $"{Location}: the text after BEGIN {Label} is not valid base64. {Advice}", exception);
        }
    }

    /// <summary>Omits the body, which may be a private key.</summary>
    public override string ToString() => Location;
}

/// <summary>Parses a PEM file into its certificates and keys. The file may be a concatenation of several
/// files.</summary>
/// <remarks>The runtime's parser silently skips what it does not understand, such as a block that follows another
/// without a line break. Here, each marker results in a block or an error.</remarks>
internal static partial class PemFile
{
    private const string FirstMarker = "-----BEGIN CERTIFICATE";

    private const string MarkerWords = "(?:(?<begin>BEGIN)|END) "
        + "(?<label>(?:X509 |TRUSTED )?CERTIFICATE(?! REQUEST)|(?:[A-Z]+ )?PRIVATE KEY|PKCS7)";

    /// <summary>"-----BEGIN" in base64, as in an undecoded Kubernetes secret.</summary>
    private const string EncodedMarker = "LS0tLS1CRUdJT";

    /// <summary>Returns the blocks of a file.</summary>
    /// <param name="path">The file, for messages.</param>
    /// <param name="bytes">Its content, one character for each byte.</param>
    /// <exception cref="InvalidDataException">A block is not whole, or a part of the file is not PEM.</exception>
    public static List<PemBlock> Parse(string path, string bytes)
    {
        // Blocks are ASCII. Removing NULs turns UTF-16 and UTF-32 into ASCII, even in a file with mixed encodings.
        string text = bytes.Replace("\0", string.Empty, StringComparison.Ordinal)
            .Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        List<PemBlock> blocks = [];
        int position = 0;
        for (Match begin = Marker.Match(text); begin.Success; begin = Marker.Match(text, position))
        {
            RefuseOtherFormats(path, text, position, begin.Index);
            string label = begin.Groups["label"].Value;
            string place = LocationOf(path, text, begin.Index);
            if (!begin.Groups["begin"].Success)
            {
                throw new InvalidDataException(
                    $"{place}: END {label} has no matching BEGIN line, so the start of the block is missing.");
            }

            Match end = begin.NextMatch();
            if (!end.Success || end.Groups["begin"].Success || end.Groups["label"].Value != label)
            {
                throw new InvalidDataException(
                    $"{place}: BEGIN {label} has no matching END line, so the block is incomplete.");
            }

            blocks.Add(new PemBlock(label, text[(begin.Index + begin.Length)..end.Index], place));
            position = end.Index + end.Length;
        }

        RefuseOtherFormats(path, text, position, text.Length);
        return blocks;
    }

    /// <summary>Matches a BEGIN or END marker even if dashes are missing, so that a damaged marker is not mistaken for
    /// a comment. A marker without any dash must fill its line, because comments may contain the same words.</summary>
    [GeneratedRegex(
        $@"-{{1,5}}{MarkerWords}-{{0,5}}|(?<![A-Z]){MarkerWords}-{{1,5}}|^[ \t]*{MarkerWords}[ \t]*$",
        RegexOptions.Multiline)]
    private static partial Regex Marker { get; }

    /// <summary>Matches the start of a certificate, key or archive in binary form.</summary>
    [GeneratedRegex(@"0(?:\x82[\s\S]{1,2}|\x81[\s\S]|\x80)[0\x02\x06]|\A0[\s\S]\x02\x01")]
    private static partial Regex BinaryStart { get; }

    /// <summary>Matches a truncated BEGIN marker.</summary>
    [GeneratedRegex(@"-----B[A-Z ]*(?=\n|-----|\z)")]
    private static partial Regex MarkerStart { get; }

    /// <summary>Throws if the text between two blocks contains a certificate or key that would be ignored. Any other
    /// text is a comment.</summary>
    private static void RefuseOtherFormats(string path, string text, int from, int to)
    {
        string between = text[from..to];
        if (BinaryStart.Match(between) is { Success: true } binary)
        {
            throw new InvalidDataException(
                $"{LocationOf(path, text, from + binary.Index)}: {DescribeBinary(between.AsSpan(binary.Index))}");
        }

        if (between.IndexOf(EncodedMarker, StringComparison.Ordinal) is >= 0 and int encoded)
        {
            throw new InvalidDataException(
                $"{LocationOf(path, text, from + encoded)}: the PEM data is itself base64-encoded. Decode the file with "
                + "base64 -d.");
        }

        if (MarkerStart.Matches(between).FirstOrDefault(
            static start => FirstMarker.StartsWith(start.Value, StringComparison.Ordinal)) is { } cut)
        {
            throw new InvalidDataException(
                $"{LocationOf(path, text, from + cut.Index)}: a BEGIN line is truncated.");
        }
    }

    private static string DescribeBinary(ReadOnlySpan<char> data)
    {
        // A PKCS#12 archive has the version number 3 after its length.
        bool isArchive = data[..Math.Min(data.Length, 7)].Contains("\u0002\u0001\u0003", StringComparison.Ordinal);
        return isArchive
            ? "the data is in PKCS#12 (PFX) format, not PEM. Convert it with: openssl pkcs12 -nodes -in FILE."
            : "the data is in DER format, not PEM. Convert it with: openssl x509 -inform der -in FILE. For a private "
                + "key, use openssl pkey instead.";
    }

    private static string LocationOf(string path, string text, int index) =>
        $"{path}, line {text.AsSpan(0, index).Count('\n') + 1}";
}
