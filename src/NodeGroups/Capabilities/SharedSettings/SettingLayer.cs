using Microsoft.Extensions.Configuration;

namespace NodeGroups.Values;

/// <summary>A set of shared settings flattened into one overlay on the application's own configuration: the values that
/// it supplies, and the paths that it hides. A later setting also overrides and hides the paths of earlier settings.
/// Immutable.</summary>
internal sealed class SettingLayer
{
    private readonly Dictionary<string, string?> _texts = new(SettingPath.Comparer);
    private readonly HashSet<string> _replaced = new(SettingPath.Comparer);
    private readonly HashSet<string> _parents = new(SettingPath.Comparer);
    private readonly ILookup<string?, string> _children;

    public SettingLayer(IEnumerable<SharedSetting> settings)
    {
        // Go from the latest to the earliest, so that everything that overrides a setting is already known.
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

    /// <summary>Returns whether this layer hides the underlying value at a path.</summary>
    public bool Hides(string path) => _parents.Contains(path) || Replaces(path);

    /// <summary>Returns whether this layer hides all underlying values at and below a path.</summary>
    public bool Replaces(string path) => SettingPath.IsWithin(path, _replaced);

    /// <param name="path">A section; null for the root.</param>
    public IEnumerable<string> ChildrenOf(string? path) => _children[path];
}
