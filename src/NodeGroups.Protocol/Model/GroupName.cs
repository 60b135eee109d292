using System.ComponentModel;
using System.Text.Json.Serialization;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The name of a group. Two names are reserved: <c>all</c> for all nodes, and <c>local</c> for this node
/// alone.</summary>
/// <remarks>Names follow <see cref="NameRules"/>. The default value is not a name, and methods do not accept
/// it. The library also keeps <c>nodegroups.draining</c> for itself.</remarks>
[JsonConverter(typeof(GroupNameJsonConverter))]
[TypeConverter(typeof(GroupNameConverter))]
public readonly record struct GroupName : IComparable<GroupName>
{
    private readonly string? _value;

    /// <summary>Creates a name.</summary>
    /// <param name="value">The text; see <see cref="NameRules"/>.</param>
    /// <exception cref="ArgumentException"><paramref name="value"/> is null or not a name.</exception>
    public GroupName(string value)
    {
        NameRules.ThrowIfInvalid(value);
        _value = value;
    }

    /// <summary>Gets the built-in group of all nodes.</summary>
    public static GroupName All { get; } = new("all");

    /// <summary>Gets the built-in group of this node alone.</summary>
    public static GroupName Local { get; } = new("local");

    /// <summary>Gets the name by which a member's record shows <see cref="Member.IsDraining"/>. It has no view.</summary>
    internal static GroupName Draining { get; } = new("nodegroups.draining");

    /// <summary>Gets the text; empty for the default value.</summary>
    public string Value => _value ?? string.Empty;

    /// <summary>Gets a value indicating whether this is the default value, which is not a name.</summary>
    public bool IsNone => _value is null;

    /// <summary>Gets a value indicating whether the group is built in: nodes cannot join, leave, define or delete
    /// it.</summary>
    public bool IsReserved => this == All || this == Local;

    /// <summary>Creates a name from its text.</summary>
    /// <param name="value">The text; see <see cref="NameRules"/>.</param>
    /// <exception cref="ArgumentException"><paramref name="value"/> is null or not a name.</exception>
    public static implicit operator GroupName(string value) => new(value);

    /// <summary>Creates a name from its text, as the conversion does.</summary>
    /// <param name="value">The text; see <see cref="NameRules"/>.</param>
    /// <returns>The name.</returns>
    /// <exception cref="ArgumentException"><paramref name="value"/> is null or not a name.</exception>
    public static GroupName FromString(string value) => new(value);

    /// <summary>Returns whether one name is ordered before another.</summary>
    /// <param name="left">One name.</param>
    /// <param name="right">The other name.</param>
    /// <returns>True if <paramref name="left"/> is smaller.</returns>
    public static bool operator <(GroupName left, GroupName right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether one name is ordered after another.</summary>
    /// <param name="left">One name.</param>
    /// <param name="right">The other name.</param>
    /// <returns>True if <paramref name="left"/> is larger.</returns>
    public static bool operator >(GroupName left, GroupName right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether one name is ordered before another or equal to it.</summary>
    /// <param name="left">One name.</param>
    /// <param name="right">The other name.</param>
    /// <returns>True if <paramref name="left"/> is not larger.</returns>
    public static bool operator <=(GroupName left, GroupName right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether one name is ordered after another or equal to it.</summary>
    /// <param name="left">One name.</param>
    /// <param name="right">The other name.</param>
    /// <returns>True if <paramref name="left"/> is not smaller.</returns>
    public static bool operator >=(GroupName left, GroupName right) => left.CompareTo(right) >= 0;

    /// <summary>Compares two names by their characters, not by culture.</summary>
    /// <param name="other">The other name.</param>
    /// <returns>Below zero, zero or above zero.</returns>
    public int CompareTo(GroupName other) => string.CompareOrdinal(_value, other._value);

    /// <inheritdoc/>
    public override string ToString() => Value;
}
