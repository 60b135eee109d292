using System.Text;

namespace NodeGroups;

/// <summary>Reads text files as UTF-8, unless a byte order mark declares another encoding.</summary>
internal static class TextFile
{
    // Without its own byte order mark, this encoding would be replaced by a lenient one for a file that has the mark.
    private static readonly UTF8Encoding s_utf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>Reads a whole file, without a byte order mark.</summary>
    /// <exception cref="InvalidDataException">The file is not valid UTF-8. The message names the file.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static string Read(string path) => Decode(path, File.ReadAllBytes(path));

    /// <summary>Does the same as <see cref="Read"/> for a file that has already been read, such as a pipe.</summary>
    /// <exception cref="InvalidDataException">The bytes are not valid UTF-8. The message names the file.</exception>
    public static string Decode(string path, byte[] bytes)
    {
        try
        {
            using StreamReader reader = new(new MemoryStream(bytes), s_utf8);
            string text = reader.ReadToEnd();

            // UTF-16 without a byte order mark is valid UTF-8 with many zeros.
            return text.Contains('\0', StringComparison.Ordinal) ? throw NotUtf8(path, null) : text;
        }
        catch (DecoderFallbackException exception)
        {
            throw NotUtf8(path, exception);
        }
    }

    private static InvalidDataException NotUtf8(string path, DecoderFallbackException? exception) =>
        new($"{path} is not valid UTF-8. Save the file as UTF-8.", exception);
}
