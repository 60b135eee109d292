using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Configuration;

namespace NodeGroups;

/// <summary>
/// Reads the immutable membership, gossip and transport settings from a configuration. It uses the JSON metadata with
/// which a parent sends these settings to its children.
/// </summary>
internal static class SettingsReader
{
    /// <summary>JSON metadata that keeps the property names as they are declared.</summary>
    private static readonly SettingsJson s_json = new(new JsonSerializerOptions());

    /// <summary>Returns the paths of all settings.</summary>
    public static IEnumerable<string> FindPaths<T>(T settings)
    {
        return FindIn(ToJson(settings), string.Empty);

        static IEnumerable<string> FindIn(JsonObject values, string path) => values.SelectMany(value =>
            value.Value is JsonObject nested ? FindIn(nested, $"{path}{value.Key}:") : [path + value.Key]);
    }

    /// <summary>
    /// Returns a copy of the settings with a section's values applied. Adds a problem for each unknown or invalid
    /// value.
    /// </summary>
    public static T Read<T>(IConfigurationSection section, T settings, List<string> problems)
    {
        JsonTypeInfo<T> type = TypeOf<T>();
        JsonObject all = ToJson(settings);
        Read(section, all);
        return all.Deserialize(type)!;

        void Read(IConfigurationSection part, JsonObject values)
        {
            string[] known = [.. values.Select(static value => value.Key)];
            problems.AddRange(SettingNames.DescribeValue(part, known));
            foreach (IConfigurationSection child in part.GetChildren())
            {
                string? name = known.FirstOrDefault(key => key.Equals(child.Key, StringComparison.OrdinalIgnoreCase));
                if (name is null)
                {
                    problems.Add(SettingNames.DescribeUnknown(child, known));
                }
                else if (values[name] is JsonObject nested)
                {
                    Read(child, nested);
                }
                else
                {
                    SettingText.Read(child, text => Set(values, name, text), problems);
                }
            }
        }

        void Set(JsonObject values, string name, string text)
        {
            JsonNode before = values[name]!.DeepClone();
            try
            {
                values[name] = before.GetValueKind() == JsonValueKind.String
                    ? SettingText.ReadTime(text).ToString()
                    : SettingText.Read<long>(text);
                all.Deserialize(type);
            }
            catch (Exception exception) when (exception is JsonException or FormatException)
            {
                values[name] = before;
                throw new FormatException($"'{text}' is not valid. Example: {before}.", exception);
            }
        }
    }

    private static JsonTypeInfo<T> TypeOf<T>() => (JsonTypeInfo<T>)s_json.GetTypeInfo(typeof(T))!;

    private static JsonObject ToJson<T>(T settings) =>
        (JsonObject)JsonSerializer.SerializeToNode(settings, TypeOf<T>())!;
}
