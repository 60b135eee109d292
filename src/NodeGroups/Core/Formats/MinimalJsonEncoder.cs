using System.Buffers;
using System.Numerics;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Unicode;

namespace NodeGroups;

/// <summary>Escapes only what JSON requires: quotes, backslashes and control characters. Thread-safe.</summary>
/// <remarks>A payload is never part of a web page. The serializer's default encoder takes six bytes for each letter
/// outside ASCII. Its relaxed encoder still takes twelve for an emoji, and examines such text one character at a time.
/// That encoder handles invalid Unicode here, which it replaces.</remarks>
internal sealed class MinimalJsonEncoder : JavaScriptEncoder
{
    private const string Escaped = "\"\\\0\x01\x02\x03\x04\x05\x06\a\b\t\n\v\f\r\x0e\x0f"
        + "\x10\x11\x12\x13\x14\x15\x16\x17\x18\x19\x1a\e\x1c\x1d\x1e\x1f";

    private const int LongestEscape = 6;

    private static readonly SearchValues<char> s_chars = SearchValues.Create(Escaped);
    private static readonly SearchValues<byte> s_bytes = SearchValues.Create(Encoding.ASCII.GetBytes(Escaped));

    public static MinimalJsonEncoder Instance { get; } = new();

    public override int MaxOutputCharactersPerInputCharacter => LongestEscape;

    public override unsafe int FindFirstCharacterToEncode(char* text, int textLength)
    {
        ReadOnlySpan<char> chars = new(text, textLength);
        return IsValid(chars) ? chars.IndexOfAny(s_chars) : 0;
    }

    public override int FindFirstCharacterToEncodeUtf8(ReadOnlySpan<byte> utf8Text) =>
        Utf8.IsValid(utf8Text) ? utf8Text.IndexOfAny(s_bytes) : 0;

    public override OperationStatus Encode(
        ReadOnlySpan<char> source, Span<char> destination, out int charsConsumed, out int charsWritten,
        bool isFinalBlock) =>
        destination.Length / LongestEscape >= source.Length && IsValid(source)
            ? Escape(source, destination, s_chars, out charsConsumed, out charsWritten)
            : UnsafeRelaxedJsonEscaping.Encode(source, destination, out charsConsumed, out charsWritten, isFinalBlock);

    public override OperationStatus EncodeUtf8(
        ReadOnlySpan<byte> utf8Source, Span<byte> utf8Destination, out int bytesConsumed, out int bytesWritten,
        bool isFinalBlock) =>
        utf8Destination.Length / LongestEscape >= utf8Source.Length && Utf8.IsValid(utf8Source)
            ? Escape(utf8Source, utf8Destination, s_bytes, out bytesConsumed, out bytesWritten)
            : UnsafeRelaxedJsonEscaping.EncodeUtf8(
                utf8Source, utf8Destination, out bytesConsumed, out bytesWritten, isFinalBlock);

    public override unsafe bool TryEncodeUnicodeScalar(
        int unicodeScalar, char* buffer, int bufferLength, out int numberOfCharactersWritten) =>
        UnsafeRelaxedJsonEscaping.TryEncodeUnicodeScalar(
            unicodeScalar, buffer, bufferLength, out numberOfCharactersWritten);

    public override bool WillEncode(int unicodeScalar) => unicodeScalar is < ' ' or '"' or '\\';

    /// <summary>Returns whether all surrogates come in pairs.</summary>
    private static bool IsValid(ReadOnlySpan<char> text)
    {
        for (int next; (next = text.IndexOfAnyInRange('\ud800', '\udfff')) >= 0; text = text[(next + 2)..])
        {
            if (next + 1 == text.Length || !char.IsSurrogatePair(text[next], text[next + 1]))
            {
                return false;
            }
        }

        return true;
    }

    private static OperationStatus Escape<T>(
        ReadOnlySpan<T> source, Span<T> destination, SearchValues<T> escaped, out int consumed, out int written)
        where T : IBinaryInteger<T>
    {
        (consumed, written) = (source.Length, 0);
        for (int next; (next = source.IndexOfAny(escaped)) >= 0; source = source[(next + 1)..])
        {
            source[..next].CopyTo(destination[written..]);
            written += next;
            foreach (char letter in EscapeOf(int.CreateTruncating(source[next])))
            {
                destination[written++] = T.CreateTruncating(letter);
            }
        }

        source.CopyTo(destination[written..]);
        written += source.Length;
        return OperationStatus.Done;
    }

    private static string EscapeOf(int code) => code switch
    {
        '"' => "\\\"",
        '\\' => @"\\",
        _ => Controls.Escapes[code],
    };

    /// <summary>Holds the table apart, so that it is built only for a text that needs it.</summary>
    private static class Controls
    {
        public static readonly string[] Escapes =
            [.. Enumerable.Range(0, ' ').Select(static code => UnsafeRelaxedJsonEscaping.Encode($"{(char)code}"))];
    }
}
