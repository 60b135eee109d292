using Microsoft.Extensions.Configuration;

namespace NodeGroups.Values;

/// <summary>What some shared settings lay over the application's own, and what they hide of them. A later setting
/// covers an earlier one by the same rules. Immutable.</summary>
internal sealed class SettingLayer
{
    private readonly Dictionary<string, string?> _texts = new(SettingPath.Comparer);
    private readonly HashSet<string> _replaced = new(SettingPath.Comparer);
    private readonly HashSet<string> _parents = new(SettingPath.Comparer);
    private readonly ILookup<string?, string> _children;

    public SettingLayer(IEnumerable<SharedSetting> settings)
    {
        // From the latest to the earliest, so that each meets all that covers it.
        List<KeyValuePair<string, string?>> visible = [];
        foreach (SharedSetting setting in SharedSetting.InOrder(settings).Reverse())
        {
            visible.AddRange(setting.Paths.Where(path => !Hides(path.Key)).Reverse());
            _replaced.UnionWith(setting.Replaced);
            _parents.UnionWith(setting.Parents);
        }

        visible.Reverse();
        foreach ((string path, string? text) in visible)
        {
            _texts[path] = text;
        }

        _children = _texts.Keys.SelectMany(static path => SettingPath.ParentsOf(path).Append(path))
            .Distinct(SettingPath.Comparer)
            .ToLookup(
                ConfigurationPath.GetParentPath,
                static path => ConfigurationPath.GetSectionKey(path),
                SettingPath.Comparer);
    }

    public IReadOnlyDictionary<string, string?> Texts => _texts;

    /// <summary>Returns whether the text that lies beneath at a path does not count.</summary>
    public bool Hides(string path) => _parents.Contains(path) || Replaces(path);

    /// <summary>Returns whether nothing counts that lies beneath, at or below a path.</summary>
    public bool Replaces(string path) => SettingPath.IsWithin(path, _replaced);

    /// <param name="path">A section; null for the root.</param>
    public IEnumerable<string> ChildrenOf(string? path) => _children[path];
}
