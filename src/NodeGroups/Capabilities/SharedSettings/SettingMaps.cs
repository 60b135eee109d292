namespace NodeGroups.Values;

/// <summary>An immutable snapshot of the shared settings and their fallbacks, which are the earlier values that
/// instances use in place of rejected writes.</summary>
internal sealed class SettingMaps
{
    private readonly Dictionary<string, SharedSetting> _present = [];
    private readonly Dictionary<SettingFallback, SharedSetting?> _kept = [];
    private readonly ILookup<ulong, SettingFallback> _fallbacks;

    /// <param name="copy">The copy of <c>all</c>.</param>
    /// <param name="sections">The shared sections.</param>
    /// <param name="earlier">The previous snapshot. Unchanged settings reuse its objects, because settings are compared
    /// by reference.</param>
    public SettingMaps(ValueCopy copy, SharedSections sections, SettingMaps? earlier)
    {
        ILookup<string, ValueEntry> maps =
            copy.Read(static table => table.Entries.ToLookup(static entry => entry.Key.Map));
        Dictionary<ulong, EntryKey> keys = [];
        foreach (ValueEntry entry in maps[SharedConfiguration.Map.Name])
        {
            SharedSetting? known = earlier?.Find(entry.Key.Key);
            _present[entry.Key.Key] = known?.Entry == entry ? known : new SharedSetting(entry, sections);
            keys[entry.Key.Hash] = entry.Key;
        }

        foreach (ValueEntry entry in maps[SettingFallback.Map])
        {
            if (!entry.IsTombstone && SettingFallback.Parse(entry.Key.Key) is { } fallback)
            {
                _kept[fallback] = keys.TryGetValue(fallback.KeyHash, out EntryKey key)
                    ? earlier?._kept.GetValueOrDefault(fallback) ?? ReadKept(key, fallback, entry, sections)
                    : null;
            }
        }

        _fallbacks = _kept.Keys.ToLookup(static fallback => fallback.KeyHash);
    }

    /// <summary>Gets the latest write of each key, which can be a removal.</summary>
    public IReadOnlyCollection<SharedSetting> Latest => _present.Values;

    public IReadOnlyCollection<SettingFallback> Fallbacks => _kept.Keys;

    public SharedSetting? Find(string key) => _present.GetValueOrDefault(key);

    /// <summary>Returns the latest write of a fallback's key; null if the copy has none.</summary>
    public SharedSetting? FindLatest(SettingFallback fallback) => _kept[fallback] is { } kept ? Find(kept.Key) : null;

    /// <summary>Returns the fallbacks of the instances that refuse this very write.</summary>
    public IEnumerable<SettingFallback> RefusalsOf(SharedSetting setting) =>
        _fallbacks[setting.Entry.Key.Hash].Where(fallback => fallback.RefusedStamp == setting.Entry.Stamp);

    /// <summary>Returns the earlier writes of a setting's key that instances use, the latest first.</summary>
    public IEnumerable<SharedSetting> KeptFor(SharedSetting setting) => _fallbacks[setting.Entry.Key.Hash]
        .Where(fallback => fallback.KeptStamp < setting.Entry.Stamp || fallback.RefusedStamp == setting.Entry.Stamp)
        .OrderByDescending(static fallback => fallback.KeptStamp)
        .Select(fallback => _kept[fallback])
        .OfType<SharedSetting>();

    private static SharedSetting ReadKept(
        EntryKey key, SettingFallback fallback, ValueEntry entry, SharedSections sections) =>
        new(new ValueEntry(key, fallback.KeptStamp, entry.Writer, fallback.HasValue ? entry.Value : null), sections);
}
