using System.Text.Json;

namespace NodeGroups.Values;

/// <summary>Provides the map of shared settings that <c>AddSharedConfiguration</c> applies.</summary>
public static class SharedConfiguration
{
    /// <summary>Gets the map <c>configuration</c>, which holds the shared settings. Open the map in
    /// <see cref="INode.All"/> to change settings from code.</summary>
    /// <remarks>A key is a path such as <c>Limits:Max</c>. A JSON object or array defines several settings below its
    /// key, and those settings are accepted or rejected together.</remarks>
    public static ValueMap<JsonElement> Map { get; } = ValueMap.Create(ISettingJudge.Map, AnyJson.Default.JsonElement);
}
