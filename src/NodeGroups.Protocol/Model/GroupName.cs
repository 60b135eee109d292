using System.ComponentModel;
using System.Text.Json.Serialization;
using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The name of a group. Two names are reserved: <c>all</c> for all nodes, and <c>local</c> for this node
/// alone.</summary>
/// <remarks>Names follow the <see href="../docs/reference/limits.md#names">rules for names</see>. The default value is
/// not a name, and methods do not accept it. The name <c>nodegroups.draining</c>, and names that start with
/// <c>nodegroups.flag.</c>, are reserved for internal use.</remarks>
[JsonConverter(typeof(GroupNameJsonConverter))]
[TypeConverter(typeof(GroupNameConverter))]
public readonly record struct GroupName : IComparable<GroupName>
{
    private readonly string? _value;

    /// <summary>Creates a group name.</summary>
    /// <param name="value">The name, which must follow the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <exception cref="ArgumentException"><paramref name="value"/> is null or not a valid name.</exception>
    public GroupName(string value)
    {
        NameRules.ThrowIfInvalid(value);
        _value = value;
    }

    /// <summary>Gets the built-in group of all nodes.</summary>
    public static GroupName All { get; } = new("all");

    /// <summary>Gets the built-in group that contains only this node.</summary>
    public static GroupName Local { get; } = new("local");

    /// <summary>
    /// Gets the pseudo-group that marks a member's record as <see cref="Member.IsDraining"/>. It has no view.
    /// </summary>
    internal static GroupName Draining { get; } = new("nodegroups.draining");

    /// <summary>Gets the name as a string, or an empty string for the default value.</summary>
    public string Value => _value ?? string.Empty;

    /// <summary>Gets a value indicating whether this is the default value, which is not a name.</summary>
    public bool IsNone => _value is null;

    /// <summary>Gets a value indicating whether the group is built in. Nodes cannot join, leave, define or delete a
    /// built-in group.</summary>
    public bool IsReserved => this == All || this == Local;

    /// <summary>Converts a string to a group name.</summary>
    /// <param name="value">The name, which must follow the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <exception cref="ArgumentException"><paramref name="value"/> is null or not a valid name.</exception>
    public static implicit operator GroupName(string value) => new(value);

    /// <summary>Converts a string to a group name, like the implicit conversion.</summary>
    /// <param name="value">The name, which must follow the
    /// <see href="../docs/reference/limits.md#names">rules for names</see>.</param>
    /// <returns>The name.</returns>
    /// <exception cref="ArgumentException"><paramref name="value"/> is null or not a valid name.</exception>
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

    /// <summary>Compares two names by ordinal comparison.</summary>
    /// <param name="other">The other name.</param>
    /// <returns>A negative number, zero or a positive number if this name sorts before, the same as or after
    /// <paramref name="other"/>.</returns>
    public int CompareTo(GroupName other) => string.CompareOrdinal(_value, other._value);

    /// <inheritdoc/>
    public override string ToString() => Value;
}
