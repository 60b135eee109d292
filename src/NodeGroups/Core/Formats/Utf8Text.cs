using System.Text;
using System.Text.Unicode;

namespace NodeGroups;

/// <summary>Reads UTF-8 from other nodes and programs. Invalid bytes become U+FFFD.</summary>
/// <remarks>For each invalid byte, the decoder of the runtime allocates an array: 32 bytes for one.</remarks>
internal static class Utf8Text
{
    private const int PartLength = 256;

    public static string Read(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : Replace(bytes);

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
