using System.Buffers.Binary;
using System.Text;

namespace NodeGroups.Caching;

/// <summary>
/// Parses what HybridCache stores in an L2 cache: the headers of entries, and the records of when tags were removed.
/// </summary>
internal static class StoredFormat
{
    private const string TagKeyPrefix = "__MSFT_HCT__";

    /// <summary>The size of a marker, a version, two random bytes and the creation time.</summary>
    private const int FixedBytes = 12;

    public static bool IsTagKey(string key) => key.StartsWith(TagKeyPrefix, StringComparison.Ordinal);

    public static string KeyOfTag(string tag) => TagKeyPrefix + tag;

    /// <returns>The time of a tag's last removal; null if there is none.</returns>
    public static long? ReadTagTime(byte[]? stored) => stored?.Length == sizeof(long)
        ? Math.Clamp(BinaryPrimitives.ReadInt64LittleEndian(stored), 0, DateTimeOffset.MaxValue.UtcTicks)
        : null;

    /// <summary>Returns whether an entry has HybridCache's marker, but an unknown version.</summary>
    public static bool HasUnknownVersion(ReadOnlySpan<byte> entry) => entry is [3, not (1 or 2), ..];

    /// <returns>The date that HybridCache compares with the removals of tags; null if the entry has an unknown format.</returns>
    public static long? ReadCreationTime(ReadOnlySpan<byte> entry) => HasKnownFormat(entry)
        ? BinaryPrimitives.ReadInt64LittleEndian(entry[(FixedBytes - sizeof(long))..])
        : null;

    /// <returns>The tags of an entry; null if it ends before them, or has an unknown format.</returns>
    public static string[]? ReadTags(ReadOnlySpan<byte> entry)
    {
        if (!HasKnownFormat(entry))
        {
            return null;
        }

        // The numbers are the flags, the value's length, its duration, in version 2 its size, and the count of tags.
        ReadOnlySpan<byte> rest = entry[FixedBytes..];
        ulong count = 0;
        for (int numbers = entry[1] == 1 ? 4 : 5; numbers > 0; numbers--)
        {
            if (!TryReadNumber(ref rest, out count))
            {
                return null;
            }
        }

        // The key comes before the tags.
        if (!TryReadText(ref rest, out _) || count > (ulong)rest.Length)
        {
            return null;
        }

        string[] tags = count == 0 ? [] : new string[count];
        for (int i = 0; i < tags.Length; i++)
        {
            if (!TryReadText(ref rest, out ReadOnlySpan<byte> tag))
            {
                return null;
            }

            tags[i] = Encoding.UTF8.GetString(tag);
        }

        return tags;
    }

    private static bool HasKnownFormat(ReadOnlySpan<byte> entry) => entry is [3, 1 or 2, ..] && entry.Length >= FixedBytes;

    private static bool TryReadText(scoped ref ReadOnlySpan<byte> rest, out ReadOnlySpan<byte> text)
    {
        bool isWhole = TryReadNumber(ref rest, out ulong length) && length <= (ulong)rest.Length;
        text = isWhole ? rest[..(int)length] : default;
        rest = rest[text.Length..];
        return isWhole;
    }

    private static bool TryReadNumber(ref ReadOnlySpan<byte> rest, out ulong number)
    {
        number = 0;
        int last = rest.IndexOfAnyInRange((byte)0, (byte)0x7F);
        for (int i = last; i >= 0; i--)
        {
            number = (number << 7) | (rest[i] & 0x7FUL);
        }

        rest = rest[(last + 1)..];
        return last >= 0;
    }
}
