using System.Buffers;

namespace NodeGroups;

/// <summary>
/// Finds where a text file changes its encoding, for example because <c>&gt;&gt;</c> in Windows PowerShell appended
/// UTF-16. Such a file often decodes without an error, but to the wrong characters.
/// </summary>
internal static class MixedEncodings
{
    /// <summary>So many bytes of ASCII in a row are unlikely in UTF-16, even in a Chinese comment.</summary>
    private const int AsciiRunLength = 12;

    private static readonly SearchValues<byte> s_ascii =
        SearchValues.Create([(byte)'\t', (byte)'\r', (byte)'\n', .. Enumerable.Range(' ', 95).Select(c => (byte)c)]);

    /// <summary>Returns the offset at which UTF-16 starts in a file of UTF-8; null if there is none.</summary>
    public static int? FindUtf16(ReadOnlySpan<byte> bytes)
    {
        for (int i = 0; i < bytes.Length; i++)
        {
            if (bytes[i..] is [0xFF, 0xFE, _, 0, ..] or [0xFE, 0xFF, 0, ..] or [0, > 0, 0, > 0, 0, > 0, 0, ..])
            {
                return i;
            }
        }

        return null;
    }

    /// <summary>Returns the offset at which UTF-8 starts in a file of UTF-16; null if there is none.</summary>
    public static int? FindUtf8(ReadOnlySpan<byte> bytes)
    {
        for (int i = 0; i < bytes.Length; i += 2)
        {
            ReadOnlySpan<byte> rest = bytes[i..];
            ReadOnlySpan<byte> run = rest.IndexOfAnyExcept(s_ascii) is >= 0 and int end ? rest[..end] : rest;

            // Every key, address and PEM block has one of these characters.
            if (run.Length >= AsciiRunLength && run.ContainsAny("_:-"u8))
            {
                return i;
            }

            // Skip the run: no part of it can match, and searching each part would take quadratic time.
            i += Math.Max(0, run.Length - 1) & ~1;
        }

        return null;
    }
}
