using System.Text.Json;

namespace NodeGroups.Values;

/// <summary>Provides the map of shared settings that <c>AddSharedConfiguration</c> applies.</summary>
public static class SharedConfiguration
{
    /// <summary>Gets the map of shared values that holds the shared settings, named <c>configuration</c>. To change
    /// settings from code, open this map in the group <see cref="INode.All"/>.</summary>
    /// <remarks>A key is a path such as <c>Limits:Max</c>. A JSON object or array defines several settings below its
    /// key, and those settings are accepted or rejected together.</remarks>
    public static ValueMap<JsonElement> Map { get; } =
        ValueMap.Create(ISettingValidator.Map, AnyJson.Default.JsonElement);
}
