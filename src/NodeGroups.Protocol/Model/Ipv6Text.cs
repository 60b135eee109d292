using System.Buffers;
using System.Globalization;

namespace NodeGroups.Protocol;

/// <summary>Reads and writes IPv6 addresses as text (RFC 4291).</summary>
/// <remarks><c>IPAddress</c> cannot replace this class. With it, decoding <c>LostMembers</c> allocates 21 KB, against a
/// tested bound of 6 KB. It also writes a few addresses differently, and nodes compare addresses as text.</remarks>
internal static class Ipv6Text
{
    private const int Groups = 8;
    private const int None = Groups + 1;

    /// <summary>The length of the longest address, plus the <c>%</c> before a zone.</summary>
    private const int LengthLimit = 40;

    private static readonly SearchValues<char> s_digits = SearchValues.Create("0123456789ABCDEFabcdef");

    /// <summary>Returns whether a text is an IPv6 address, without brackets, with or without a zone
    /// (<c>fe80::1%eth0</c>).</summary>
    public static bool IsAddress(ReadOnlySpan<char> text) => TryRead(text, stackalloc ushort[Groups], out _);

    /// <summary>Returns an address in its canonical form (RFC 5952), so that texts can be compared. An IPv4 address
    /// written as IPv6 (<c>::ffff:10.0.0.5</c>) becomes that IPv4 address.</summary>
    /// <param name="text">An IPv6 address, with or without a zone.</param>
    public static string Normalize(string text)
    {
        Span<ushort> groups = stackalloc ushort[Groups];
        if (!TryRead(text, groups, out ReadOnlySpan<char> zone))
        {
            throw new ArgumentException($"'{text}' is not an IPv6 address.", nameof(text));
        }

        Span<char> written = stackalloc char[LengthLimit + NodeAddress.HostLengthLimit];
        int length = 0;
        if (groups[5] == ushort.MaxValue && !groups[..5].ContainsAnyExcept((ushort)0))
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                written,
                $"{groups[6] >> 8}.{groups[6] & 0xFF}.{groups[7] >> 8}.{groups[7] & 0xFF}");
        }

        (int gap, int zeros) = LongestGap(groups);
        if (zeros < 2)
        {
            Write(groups, written, ref length);
        }
        else
        {
            Write(groups[..gap], written, ref length);
            written[length++] = ':';
            written[length++] = ':';
            Write(groups[(gap + zeros)..], written, ref length);
        }

        if (!zone.IsEmpty)
        {
            written[length++] = '%';
            length += zone.ToLowerInvariant(written[length..]);
        }

        return text.AsSpan().SequenceEqual(written[..length]) ? text : written[..length].ToString();
    }

    private static void Write(ReadOnlySpan<ushort> groups, Span<char> written, ref int length)
    {
        for (int i = 0; i < groups.Length; i++)
        {
            if (i > 0)
            {
                written[length++] = ':';
            }

            groups[i].TryFormat(written[length..], out int digits, "x", CultureInfo.InvariantCulture);
            length += digits;
        }
    }

    /// <summary>Finds the first of the longest runs of groups that are 0.</summary>
    private static (int Start, int Length) LongestGap(ReadOnlySpan<ushort> groups)
    {
        (int Start, int Length) longest = default;
        int start = 0;
        for (int i = 0; i < groups.Length; i++)
        {
            start = groups[i] == 0 ? start : i + 1;
            if (i + 1 - start > longest.Length)
            {
                longest = (start, i + 1 - start);
            }
        }

        return longest;
    }

    private static bool TryRead(ReadOnlySpan<char> text, Span<ushort> groups, out ReadOnlySpan<char> zone)
    {
        zone = default;
        int percent = text.IndexOf('%');
        if (percent >= 0)
        {
            zone = text[(percent + 1)..];
            if (zone.IsEmpty || zone.ContainsAny('%', ':'))
            {
                return false;
            }

            text = text[..percent];
        }

        int gap = text.IndexOf("::", StringComparison.Ordinal);
        if (gap < 0)
        {
            return ReadGroups(text, mayEndInIpv4: true, groups) == Groups;
        }

        Span<ushort> last = stackalloc ushort[Groups];
        ReadOnlySpan<char> before = text[..gap];
        ReadOnlySpan<char> after = text[(gap + 2)..];
        int first = before.IsEmpty ? 0 : ReadGroups(before, mayEndInIpv4: false, groups);
        int rest = after.IsEmpty ? 0 : ReadGroups(after, mayEndInIpv4: true, last);
        if (first + rest >= Groups)
        {
            return false;
        }

        groups[first..].Clear();
        last[..rest].CopyTo(groups[(Groups - rest)..]);
        return true;
    }

    /// <summary>Reads groups of one to four hexadecimal digits.</summary>
    /// <returns>The number of groups; <see cref="None"/> if a group is invalid, or if there are too many.</returns>
    private static int ReadGroups(ReadOnlySpan<char> text, bool mayEndInIpv4, Span<ushort> groups)
    {
        for (int count = 0; count < Groups; count++)
        {
            int colon = text.IndexOf(':');
            ReadOnlySpan<char> group = colon < 0 ? text : text[..colon];
            if (colon < 0 && mayEndInIpv4 && group.Contains('.'))
            {
                return count + 2 <= Groups && TryReadIpv4(group, groups[count..]) ? count + 2 : None;
            }

            if (group.Length is 0 or > 4 || group.ContainsAnyExcept(s_digits))
            {
                return None;
            }

            groups[count] = ushort.Parse(group, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
            if (colon < 0)
            {
                return count + 1;
            }

            text = text[(colon + 1)..];
        }

        return None;
    }

    private static bool TryReadIpv4(ReadOnlySpan<char> text, Span<ushort> groups)
    {
        int parts = 0;
        foreach (Range range in text.Split('.'))
        {
            ReadOnlySpan<char> part = text[range];
            if (parts == 4 || part.Length > 3
                || !byte.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out byte value))
            {
                return false;
            }

            groups[parts / 2] = (ushort)((groups[parts / 2] << 8) | value);
            parts++;
        }

        return parts == 4;
    }
}
