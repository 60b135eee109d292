namespace NodeGroups.Values;

/// <summary>Shared settings that apply together, at most one for each key. Immutable.</summary>
/// <param name="byKey">The write of each setting, which is a value or a removal, by the setting's key.</param>
internal sealed class SettingSet(Dictionary<string, SharedSetting> byKey)
{
    public SettingLayer Layer => field ??= new SettingLayer(byKey.Values);

    public IEnumerable<SharedSetting> Settings => byKey.Values;

    public SharedSetting? Find(string key) => byKey.GetValueOrDefault(key);

    public bool Contains(SharedSetting setting) => Find(setting.Key) == setting;

    /// <summary>Returns whether applying a setting could change any configuration path.</summary>
    public bool IsChangedBy(SharedSetting setting) =>
        !Contains(setting) && (setting.Paths.Count > 0 || Find(setting.Key) is { Paths.Count: > 0 });

    public SettingSet With(IEnumerable<SharedSetting> changes)
    {
        Dictionary<string, SharedSetting> changed = new(byKey);
        foreach (SharedSetting setting in changes)
        {
            changed[setting.Key] = setting;
        }

        return new SettingSet(changed);
    }

    public SettingSet Without(Func<SharedSetting, bool> isDropped) =>
        new(byKey.Where(one => !isDropped(one.Value)).ToDictionary());
}
