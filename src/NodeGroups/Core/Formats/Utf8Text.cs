using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace NodeGroups;

/// <summary>Decodes and measures UTF-8 text that may be invalid.</summary>
internal static class Utf8Text
{
    private const int PartLength = 256;

    /// <summary>Reads UTF-8 from other nodes and programs. Invalid bytes become U+FFFD.</summary>
    /// <remarks>
    /// Invalid input bypasses <see cref="Encoding.UTF8"/>, which allocates 32 bytes for each invalid byte.
    /// </remarks>
    public static string Read(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : Replace(bytes);

    /// <summary>Returns the size of a text in UTF-8; -1 if it has half of a surrogate pair, which UTF-8 cannot
    /// hold.</summary>
    public static int CountBytes(ReadOnlySpan<char> text)
    {
        int bytes = 0;
        while (!text.IsEmpty)
        {
            if (Rune.DecodeFromUtf16(text, out Rune rune, out int read) != OperationStatus.Done)
            {
                return -1;
            }

            bytes += rune.Utf8SequenceLength;
            text = text[read..];
        }

        return bytes;
    }

    private static string Replace(ReadOnlySpan<byte> bytes)
    {
        int length = 0;
        Span<char> part = stackalloc char[PartLength];
        for (ReadOnlySpan<byte> rest = bytes; !rest.IsEmpty;)
        {
            Utf8.ToUtf16(rest, part, out int read, out int written);
            rest = rest[read..];
            length += written;
        }

        return string.Create(length, bytes, static (text, bytes) => Utf8.ToUtf16(bytes, text, out _, out _));
    }
}
