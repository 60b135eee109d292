namespace NodeGroups.Values;

/// <summary>A difference between the map and the settings that apply.</summary>
/// <param name="Key">The key in the map.</param>
/// <param name="Setting">Its new value; null for a removal.</param>
internal sealed record SettingChange(string Key, SharedSetting? Setting);

/// <summary>Shared settings that apply together. Immutable.</summary>
/// <param name="byKey">The settings, by their keys in the map.</param>
internal sealed class SettingSet(Dictionary<string, SharedSetting> byKey)
{
    /// <summary>Gets the text of each path. The latest entry that has a path decides, on every member alike.</summary>
    public IReadOnlyDictionary<string, string?> Data => field ??= Merge();

    public SettingSet With(IEnumerable<SettingChange> changes)
    {
        Dictionary<string, SharedSetting> changed = new(byKey);
        foreach ((string key, SharedSetting? setting) in changes)
        {
            if (setting is null)
            {
                changed.Remove(key);
            }
            else
            {
                changed[key] = setting;
            }
        }

        return new SettingSet(changed);
    }

    /// <summary>Returns the changes that lead to other settings: removals, then values in their order.</summary>
    public List<SettingChange> FindChanges(IEnumerable<SharedSetting> wanted)
    {
        SharedSetting[] ordered = [.. InOrder(wanted)];
        return
        [
            .. byKey.Keys.Except(ordered.Select(static setting => setting.Entry.Key.Key))
                .Order(StringComparer.Ordinal)
                .Select(static key => new SettingChange(key, Setting: null)),
            .. ordered.Where(setting => byKey.GetValueOrDefault(setting.Entry.Key.Key) != setting)
                .Select(static setting => new SettingChange(setting.Entry.Key.Key, setting)),
        ];
    }

    private static IEnumerable<SharedSetting> InOrder(IEnumerable<SharedSetting> settings) => settings
        .OrderBy(static setting => setting.Entry.Stamp)
        .ThenBy(static setting => setting.Entry.Key.Key, StringComparer.Ordinal);

    private Dictionary<string, string?> Merge()
    {
        Dictionary<string, string?> data = new(StringComparer.OrdinalIgnoreCase);
        foreach ((string path, string? text) in InOrder(byKey.Values).SelectMany(static setting => setting.Paths))
        {
            data[path] = text;
        }

        return data;
    }
}
