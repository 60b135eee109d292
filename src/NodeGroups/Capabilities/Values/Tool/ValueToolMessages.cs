using System.Text.Json.Serialization;
using NodeGroups.Values;

namespace NodeGroups.Runtime;

/// <summary>A request for a page of a group's maps, or of the values of one map.</summary>
/// <param name="Group">The group.</param>
/// <param name="Map">The map; null for the list of maps.</param>
/// <param name="Key">The only key that is wanted of the map; null for all.</param>
/// <param name="After">The <see cref="ValuePage.Next"/> of the previous page; null for the first.</param>
internal sealed record ValueQuery(GroupName Group, string? Map = null, string? Key = null, string? After = null);

/// <summary>The reply to a <see cref="ValueQuery"/>.</summary>
/// <param name="Member">The name of the member whose copy was read.</param>
/// <param name="IsComplete">Whether that copy is complete. If not, values may be missing or old.</param>
/// <param name="Maps">The maps that have values, in ordinal order; empty if the query names one.</param>
/// <param name="Entries">The map's values, in the ordinal order of their keys.</param>
/// <param name="Next">The name or key after which the next page starts; null if this is the last.</param>
internal sealed record ValuePage(
    string Member, bool IsComplete, ListedMap[] Maps, ListedValue[] Entries, string? Next);

/// <summary>A map in a <see cref="ValuePage"/>.</summary>
/// <param name="Map">Its name.</param>
/// <param name="Count">The number of its values.</param>
/// <param name="Bytes">The size of its keys and values.</param>
internal sealed record ListedMap(string Map, int Count, long Bytes);

/// <summary>A value in a <see cref="ValuePage"/>.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Value">Its JSON as it was written.</param>
/// <param name="Time">The time of its stamp.</param>
/// <param name="Writer">The node that claims the write.</param>
/// <param name="WriterName">That node's name; empty if it is not in view.</param>
/// <param name="Refusal">Which member refuses the value as a shared setting, and why; null for none.</param>
internal sealed record ListedValue(
    string Key,
    byte[] Value,
    DateTimeOffset Time,
    NodeId Writer,
    string WriterName,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Refusal = null);

/// <summary>A request to set or remove one value.</summary>
/// <param name="Group">The group.</param>
/// <param name="Map">The map.</param>
/// <param name="Key">The key.</param>
/// <param name="Value">The value's JSON; null for a removal.</param>
internal sealed record ValueEdit(GroupName Group, string Map, string Key, byte[]? Value)
{
    public bool IsWithinLimits() => new EntryKey(Map, Key).IsValid && Value is not { Length: > ValueLimits.ValueBytes };
}

/// <summary>The reply to a <see cref="ValueEdit"/>, which has taken effect.</summary>
/// <param name="Member">The name of the member that made the write.</param>
/// <param name="IsComplete">Whether its copy was complete. If not, a value that it had not seen may win.</param>
/// <param name="HadValue">Whether the key had a value there.</param>
/// <param name="IsCopied">Whether another member has confirmed the write.</param>
/// <param name="IsStored">Whether a member has confirmed that it is in its data folder.</param>
/// <param name="CanBeCopied">Whether another member keeps values.</param>
/// <param name="CanBeStored">Whether a member has a data folder.</param>
/// <param name="OtherMaps">If this is the map's first value, the group's first other maps; otherwise null.</param>
/// <param name="HasMoreMaps">Whether there are more than <paramref name="OtherMaps"/>.</param>
/// <param name="SettingProblem">The problem of <paramref name="Setting"/>, where the command of 0.1.1443 and scripts
/// look for it.</param>
/// <param name="Setting">What the write does as a shared setting; null if it is of another map.</param>
internal sealed record ValueEditReply(
    string Member,
    bool IsComplete,
    bool HadValue,
    bool IsCopied,
    bool IsStored,
    bool CanBeCopied,
    bool CanBeStored,
    string[]? OtherMaps = null,
    bool HasMoreMaps = false,
    string? SettingProblem = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] SettingEffect? Setting = null);
