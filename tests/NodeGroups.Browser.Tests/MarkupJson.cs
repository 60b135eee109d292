using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace NodeGroups.Browser.Tests;

/// <summary>Replaces every text of a report with markup, so that a new field is tested without being listed.</summary>
internal static class MarkupJson
{
    /// <summary>The element that appears if a text is parsed as HTML. The page itself does not use it.</summary>
    public const string Element = "u";

    /// <summary>The page looks these up, and no user chooses them.</summary>
    private static readonly string[] s_keptFields = ["id", "reporter", "status", "kind"];

    /// <summary>Returns the markup that stands for a field. It would also end a quoted attribute.</summary>
    public static string MarkupOf(string path) => $"\"'><{Element}>{path}</{Element}>";

    public static JsonNode? From<T>(string name, T report) =>
        Replace(JsonSerializer.SerializeToNode(report, JsonSerializerOptions.Web), name);

    private static JsonNode? Replace(JsonNode? node, string path) => node switch
    {
        JsonObject fields => new JsonObject(
            fields.Select(one => KeyValuePair.Create(one.Key, Replace(one.Value, $"{path}.{one.Key}")))),
        JsonArray items => new JsonArray([.. items.Select(item => Replace(item, path))]),
        JsonValue value when IsFreeText(value) => JsonValue.Create(MarkupOf(path)),
        _ => node?.DeepClone(),
    };

    private static bool IsFreeText(JsonValue value) =>
        value.TryGetValue(out string? text)
        && !TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out _)
        && !(value.Parent is JsonObject && s_keptFields.Contains(value.GetPropertyName()));
}
