using System.Globalization;

namespace NodeGroups.Values;

/// <summary>Says that an instance refuses a write of a key, and which earlier write it uses instead. It is the name of
/// an entry of <see cref="Map"/>, whose value is that of the earlier write.</summary>
/// <remarks>Data folders store these names, so their form cannot change. All but the value is in the name, and the key
/// is there as a hash, because a setting may use up the size limits of both key and value.</remarks>
/// <param name="KeyHash">The <see cref="EntryKey.Hash"/> of the setting.</param>
/// <param name="RefusedStamp">The stamp of the refused write.</param>
/// <param name="KeptStamp">The stamp of the earlier write; 0 if there is none.</param>
/// <param name="HasValue">False if the earlier write is a removal, or if there is none.</param>
/// <param name="VetoedBy">For a <see cref="SettingObjection.IsVeto"/>, the hash of the application; else 0.</param>
internal sealed record SettingFallback(
    ulong KeyHash, ulong RefusedStamp, ulong KeptStamp, bool HasValue, ulong VetoedBy)
{
    public const string Map = "nodegroups.configuration.fallbacks";

    public EntryKey Name =>
        new(Map, $"{KeyHash:x}-{RefusedStamp:x}-{KeptStamp:x}-{(HasValue ? '1' : '0')}-{VetoedBy:x}");

    /// <returns>Null for a name of another form, which a later version may write.</returns>
    public static SettingFallback? Parse(string name) =>
        Array.ConvertAll(name.Split('-'), ParseNumber) is [{ } key, { } refused, { } kept, { } hasValue, { } vetoedBy]
            ? new SettingFallback(key, refused, kept, hasValue != 0, vetoedBy)
            : null;

    private static ulong? ParseNumber(string text) =>
        ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong number)
            ? number
            : null;
}
