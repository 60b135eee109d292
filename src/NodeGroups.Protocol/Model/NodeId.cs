using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The 128-bit ID of a running node. A restarted node gets a new ID, even at the same address.</summary>
/// <remarks>IDs are random and do not depend on addresses or clocks, so that two nodes cannot be mistaken for each
/// other. The default value is <see cref="None"/>.</remarks>
[JsonConverter(typeof(NodeIdJsonConverter))]
public readonly record struct NodeId : IComparable<NodeId>, ISpanParsable<NodeId>
{
    /// <summary>The size of a serialized ID, in bytes.</summary>
    public const int SizeInBytes = 16;

    /// <summary>Creates an ID from its two halves.</summary>
    /// <param name="high">The upper 64 bits.</param>
    /// <param name="low">The lower 64 bits.</param>
    public NodeId(ulong high, ulong low)
    {
        High = high;
        Low = low;
    }

    /// <summary>Gets the default value, which is not the ID of a node.</summary>
    public static NodeId None => default;

    /// <summary>Gets the upper 64 bits.</summary>
    public ulong High { get; }

    /// <summary>Gets the lower 64 bits.</summary>
    public ulong Low { get; }

    /// <summary>Gets a value indicating whether this is <see cref="None"/>.</summary>
    public bool IsNone => (High | Low) == 0;

    /// <summary>Creates a random ID.</summary>
    /// <param name="random">The random number generator.</param>
    /// <returns>An ID that is not <see cref="None"/>.</returns>
    /// <exception cref="ArgumentNullException"><paramref name="random"/> is null.</exception>
    public static NodeId Create(DeterministicRandom random)
    {
        ArgumentNullException.ThrowIfNull(random);
        NodeId id = new(random.NextUInt64(), random.NextUInt64());
        return id.IsNone ? new NodeId(0, 1) : id;
    }

    /// <summary>Reads an ID from 16 bytes in big-endian order.</summary>
    /// <param name="source">At least <see cref="SizeInBytes"/> bytes.</param>
    /// <returns>The ID.</returns>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="source"/> is too short.</exception>
    public static NodeId Read(ReadOnlySpan<byte> source) =>
        new(BinaryPrimitives.ReadUInt64BigEndian(source), BinaryPrimitives.ReadUInt64BigEndian(source[8..]));

    /// <summary>Parses an ID from 32 hexadecimal digits.</summary>
    /// <param name="s">The string to parse.</param>
    /// <param name="provider">Ignored, because the format is the same in every culture.</param>
    /// <returns>The ID.</returns>
    /// <exception cref="FormatException"><paramref name="s"/> is not 32 hexadecimal digits.</exception>
    public static NodeId Parse(ReadOnlySpan<char> s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out NodeId id)
            ? id
            : throw new FormatException($"'{s}' is not a valid node ID. A node ID has 32 hexadecimal digits.");

    /// <inheritdoc cref="Parse(ReadOnlySpan{char}, IFormatProvider?)"/>
    /// <exception cref="ArgumentNullException"><paramref name="s"/> is null.</exception>
    public static NodeId Parse(string s, IFormatProvider? provider = null)
    {
        ArgumentNullException.ThrowIfNull(s);
        return Parse(s.AsSpan(), provider);
    }

    /// <summary>Tries to parse an ID from 32 hexadecimal digits.</summary>
    /// <param name="s">The string to parse.</param>
    /// <param name="provider">Ignored, because the format is the same in every culture.</param>
    /// <param name="result">The ID, or <see cref="None"/>.</param>
    /// <returns>True if the string is an ID.</returns>
    public static bool TryParse(ReadOnlySpan<char> s, IFormatProvider? provider, out NodeId result)
    {
        result = default;
        if (s.Length != 2 * SizeInBytes
            || !ulong.TryParse(s[..16], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong high)
            || !ulong.TryParse(s[16..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong low))
        {
            return false;
        }

        result = new NodeId(high, low);
        return true;
    }

    /// <inheritdoc cref="TryParse(ReadOnlySpan{char}, IFormatProvider?, out NodeId)"/>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out NodeId result) =>
        TryParse(s.AsSpan(), provider, out result);

    /// <summary>Returns whether one ID is ordered before another.</summary>
    /// <param name="left">One ID.</param>
    /// <param name="right">The other ID.</param>
    /// <returns>True if <paramref name="left"/> is smaller.</returns>
    public static bool operator <(NodeId left, NodeId right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether one ID is ordered after another.</summary>
    /// <param name="left">One ID.</param>
    /// <param name="right">The other ID.</param>
    /// <returns>True if <paramref name="left"/> is larger.</returns>
    public static bool operator >(NodeId left, NodeId right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether one ID is ordered before another or equal to it.</summary>
    /// <param name="left">One ID.</param>
    /// <param name="right">The other ID.</param>
    /// <returns>True if <paramref name="left"/> is not larger.</returns>
    public static bool operator <=(NodeId left, NodeId right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether one ID is ordered after another or equal to it.</summary>
    /// <param name="left">One ID.</param>
    /// <param name="right">The other ID.</param>
    /// <returns>True if <paramref name="left"/> is not smaller.</returns>
    public static bool operator >=(NodeId left, NodeId right) => left.CompareTo(right) >= 0;

    /// <summary>Writes the ID as 16 bytes in big-endian order.</summary>
    /// <param name="destination">At least <see cref="SizeInBytes"/> bytes.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="destination"/> is too short.</exception>
    public void Write(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, High);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], Low);
    }

    /// <inheritdoc/>
    public int CompareTo(NodeId other)
    {
        int high = High.CompareTo(other.High);
        return high != 0 ? high : Low.CompareTo(other.Low);
    }

    /// <summary>Gets a hash that is the same in every process, so that simulated runs can be repeated.</summary>
    /// <returns>The hash.</returns>
    public override int GetHashCode() => (int)((High ^ Low ^ (Low >> 32)) * 0x9E3779B97F4A7C15UL >> 32);

    /// <summary>Returns the first eight digits, for logs. The result is not necessarily unique.</summary>
    /// <returns>Eight hexadecimal digits.</returns>
    public string ToShortString() => (High >> 32).ToString("x8", CultureInfo.InvariantCulture);

    /// <summary>Returns the whole ID as a string.</summary>
    /// <returns>32 hexadecimal digits, which <see cref="Parse(string, IFormatProvider?)"/> reads.</returns>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{High:x16}{Low:x16}");
}
