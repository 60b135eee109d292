namespace NodeGroups.Values;

/// <summary>What an application has made of the map's values at one time. Immutable.</summary>
/// <param name="sections">The sections that it shares.</param>
/// <param name="read">The values.</param>
/// <param name="rejected">The changes that it has left out.</param>
internal sealed class SettingOutcome(
    SharedSections sections,
    IReadOnlyDictionary<ValueEntry, SharedSetting> read,
    IReadOnlyDictionary<SettingChange, SettingObjection> rejected)
{
    /// <summary>Returns whether this is the outcome of a key's present entry, which is null or a mark for no
    /// value.</summary>
    public bool Covers(string key, ValueEntry? entry) =>
        Find(key)?.Entry == (entry is { IsMark: false } ? entry : null);

    /// <summary>Returns why a key's value or removal does not apply, for an operator; null if it applies.</summary>
    public string? Explain(string key) =>
        rejected.FirstOrDefault(one => one.Key.Key == key).Value is { } objection
            ? $"The application leaves the change out: {objection.Reason}"
            : Find(key)?.ForeignPath is { } path
                ? $"The application ignores '{path[..Math.Min(path.Length, ValueLimits.KeyBytes)]}'. It shares only: "
                    + $"{sections}."
                : null;

    private SharedSetting? Find(string key) => read.Values.FirstOrDefault(setting => setting.Entry.Key.Key == key);
}
