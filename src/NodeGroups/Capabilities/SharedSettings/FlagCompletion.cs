using Microsoft.Extensions.Configuration;

namespace NodeGroups.Values;

/// <summary>Completes a feature flag from the application's own configuration if shared settings override only a part
/// of it.</summary>
/// <remarks>With <c>CustomConfigurationMergingEnabled</c>, Microsoft.FeatureManagement takes a whole flag from the last
/// source that has it. Alone, a shared <c>feature_flags:0:enabled</c> would lack its id and be ignored, and a shared
/// percentage would lack its filter and switch the flag off.</remarks>
internal static class FlagCompletion
{
    /// <summary>The section whose keys are the names of flags.</summary>
    public const string NamedFlagsPath = "FeatureManagement";

    /// <summary>The array whose items are flags with an <c>id</c>.</summary>
    public const string ListedFlagsPath = "feature_management:feature_flags";

    /// <summary>Returns a layer's values, plus the missing parts of each of its flags from the last source that has the
    /// flag.</summary>
    public static Dictionary<string, string?> Complete(SettingLayer layer, IConfigurationProvider[] beneath)
    {
        Dictionary<string, string?> texts = new(layer.Texts, SettingPath.Comparer);
        foreach (string flag in layer.ChildrenOf(NamedFlagsPath).Select(static name => $"{NamedFlagsPath}:{name}"))
        {
            if (Array.FindLast(beneath, one => one.TryGet(flag, out _) || one.GetChildKeys([], flag).Any()) is { } last)
            {
                Copy(last, flag);
            }
        }

        foreach (string flag in layer.ChildrenOf(ListedFlagsPath).Select(static index => $"{ListedFlagsPath}:{index}"))
        {
            // An item with a different ID is a different flag, and must not be mixed in.
            string? sharedId = layer.Texts.GetValueOrDefault($"{flag}:id");
            if (Array.FindLast(beneath, one => IdOf(one, flag) is not null) is { } last
                && (sharedId is null || SettingPath.Comparer.Equals(sharedId, IdOf(last, flag))))
            {
                Copy(last, flag);
            }
        }

        return texts;

        void Copy(IConfigurationProvider source, string path)
        {
            if (!layer.Hides(path) && source.TryGet(path, out string? text))
            {
                texts.TryAdd(path, text);
            }

            foreach (string child in source.GetChildKeys([], path).Distinct(SettingPath.Comparer))
            {
                Copy(source, $"{path}:{child}");
            }
        }
    }

    /// <summary>Returns whether a scalar or an array at this path would have to remove another source's flags, which
    /// is impossible with custom merging.</summary>
    public static bool WouldRemoveFlags(string path) => SettingPath.IsWithin(NamedFlagsPath, path)
        || SettingPath.IsWithin(ListedFlagsPath, path)
        || SettingPath.Comparer.Equals(ConfigurationPath.GetParentPath(path), ListedFlagsPath);

    private static string? IdOf(IConfigurationProvider source, string flag) =>
        source.TryGet($"{flag}:id", out string? id) ? id : null;
}
