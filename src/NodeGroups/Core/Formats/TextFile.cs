using System.Text;

namespace NodeGroups;

/// <summary>Reads text files in UTF-8, UTF-16 or UTF-32, and detects the encoding.</summary>
internal static class TextFile
{
    private const char ByteOrderMark = '\ufeff';

    /// <summary>Reads a whole file, without a byte order mark.</summary>
    /// <exception cref="InvalidDataException">The file is not valid text. The message names the line.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static string Read(string path) => Decode(File.ReadAllBytes(path));

    /// <summary>Decodes the bytes of a file, without a byte order mark.</summary>
    /// <exception cref="InvalidDataException">The bytes are not valid text. The message names the line.</exception>
    public static string Decode(byte[] bytes)
    {
        int codePage = CodePageOf(bytes);
        ThrowIfMixed(bytes, codePage);
        try
        {
            return Encoding.GetEncoding(codePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
                .GetString(bytes).TrimStart(ByteOrderMark);
        }
        catch (DecoderFallbackException exception)
        {
            Encoding encoding = Encoding.GetEncoding(codePage);
            (int line, int column) = Locate(bytes, exception.Index, encoding);
            throw new InvalidDataException(
                $"line {line}, column {column} is not valid {encoding.WebName.ToUpperInvariant()}. "
                + "Save the file as UTF-8.",
                exception);
        }
    }

    private static void ThrowIfMixed(byte[] bytes, int codePage)
    {
        int? change = codePage switch
        {
            65001 => MixedEncodings.FindUtf16(bytes),
            1200 or 1201 => MixedEncodings.FindUtf8(bytes),
            _ => null,
        };
        if (change is { } offset)
        {
            (string first, string second) = codePage == 65001 ? ("UTF-8", "UTF-16") : ("UTF-16", "UTF-8");
            throw new InvalidDataException(
                $"line {Locate(bytes, offset, Encoding.GetEncoding(codePage)).Line} is {second}, but the file begins "
                + $"in {first}, so it mixes two encodings. Save the whole file as UTF-8.");
        }
    }

    private static (int Line, int Column) Locate(byte[] bytes, int offset, Encoding encoding)
    {
        string before = encoding.GetString(bytes, 0, offset).TrimStart(ByteOrderMark).ReplaceLineEndings("\n");
        return (before.Count(static c => c == '\n') + 1, before.Length - before.LastIndexOf('\n'));
    }

    /// <summary>
    /// Detects the encoding from the byte order mark, or else from the zero bytes of the first character, which is
    /// ASCII in JSON.
    /// </summary>
    private static int CodePageOf(byte[] bytes) => bytes switch
    {
        [0xFF, 0xFE, 0, 0, ..] => 12000,
        [0, 0, 0xFE, 0xFF, ..] => 12001,
        [0xFF, 0xFE, ..] or [not 0, 0, ..] => 1200,
        [0xFE, 0xFF, ..] or [0, not 0, ..] => 1201,
        _ => 65001,
    };
}
