using Microsoft.Extensions.Configuration;

namespace NodeGroups.Values;

/// <summary>Lets a feature flag that is shared under a name, instead of an index, replace the other items with its ID
/// in the list of flags. Microsoft.FeatureManagement would otherwise list the flag once for each item.</summary>
internal static class NamedFlags
{
    /// <summary>Returns the keys of the list of flags, without the keys of replaced items.</summary>
    public static IEnumerable<string> OmitReplaced(IEnumerable<string> keys, SettingLayer layer, IConfiguration root)
    {
        // Of several names with one ID, the last in the list wins, as it does in the library's evaluation.
        Dictionary<string, string> namesById = new(SettingPath.Comparer);
        IEnumerable<string> shared = layer.ChildrenOf(FlagCompletion.ListedFlagsPath);
        foreach (string key in shared.Order(ConfigurationKeyComparer.Instance))
        {
            if (!key.All(char.IsAsciiDigit) && IdOf(key) is { } id)
            {
                namesById[id] = key;
            }
        }

        return namesById.Count == 0 ? keys : keys.Where(key => !IsReplaced(key));

        bool IsReplaced(string key) => IdOf(key) is { } id
            && namesById.TryGetValue(id, out string? name)
            && !SettingPath.Comparer.Equals(name, key);

        string? IdOf(string key) => root[$"{FlagCompletion.ListedFlagsPath}:{key}:id"];
    }
}
