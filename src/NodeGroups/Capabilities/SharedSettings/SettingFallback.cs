using System.Globalization;

namespace NodeGroups.Values;

/// <summary>Records that an instance rejects a write of a shared setting, and which earlier write it uses
/// instead.</summary>
/// <remarks>The record is shared with other instances as a key in <see cref="Map"/>, and the earlier value is stored
/// under that key. Data folders store these keys, so their format cannot change. The setting's key and value may
/// already have the maximum size. So the record has only a hash of that key, and adds nothing to the value.</remarks>
/// <param name="KeyHash">The <see cref="EntryKey.Hash"/> of the setting.</param>
/// <param name="RefusedStamp">The timestamp of the rejected write.</param>
/// <param name="KeptStamp">The timestamp of the earlier write; 0 if there is none.</param>
/// <param name="HasValue">False if the earlier write is a removal, or if there is none.</param>
/// <param name="VetoedBy">The hash of the application's name if the rejection is a veto; otherwise 0. A veto has a
/// reason that only a running instance can detect, such as a change listener that throws.</param>
internal sealed record SettingFallback(
    ulong KeyHash, ulong RefusedStamp, ulong KeptStamp, bool HasValue, ulong VetoedBy)
{
    public const string Map = "nodegroups.configuration.fallbacks";

    public EntryKey Name =>
        new(Map, $"{KeyHash:x}-{RefusedStamp:x}-{KeptStamp:x}-{(HasValue ? '1' : '0')}-{VetoedBy:x}");

    /// <returns>Null for an unknown format, which a later version may write.</returns>
    public static SettingFallback? Parse(string name) =>
        Array.ConvertAll(name.Split('-'), ParseNumber) is [{ } key, { } refused, { } kept, { } hasValue, { } vetoedBy]
            ? new SettingFallback(key, refused, kept, hasValue != 0, vetoedBy)
            : null;

    private static ulong? ParseNumber(string text) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong number)
            ? number
            : null;
}
