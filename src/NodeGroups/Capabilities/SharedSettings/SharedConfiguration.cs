using System.Text.Json;

namespace NodeGroups.Values;

/// <summary>Names the settings that <c>AddSharedConfiguration</c>
/// follows.</summary>
public static class SharedConfiguration
{
    /// <summary>Gets the map <c>configuration</c>. Open it in <see cref="INode.All"/> to change settings from
    /// code.</summary>
    /// <remarks>A key is a path such as <c>Limits:Max</c>. An object or an array stands for all settings in it, below
    /// its key, and they are accepted or refused together.</remarks>
    public static ValueMap<JsonElement> Map { get; } = ValueMap.Create(ISettingJudge.Map, AnyJson.Default.JsonElement);
}
