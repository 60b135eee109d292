using System.Buffers;
using System.Collections.ObjectModel;
using System.Text.Json;
using NodeGroups.Protocol;

namespace NodeGroups.Values;

/// <summary>Converts a member's tags to and from a JSON object of strings, which is stored as a shared value.</summary>
internal static class TagFormat
{
    /// <summary>The maximum size of the JSON. It allows for escaping every character, and for the library's
    /// tags.</summary>
    private const int BytesLimit = 8 * TagRules.BytesLimit;

    public static byte[] Write(IEnumerable<KeyValuePair<string, string>> tags)
    {
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter writer = new(buffer))
        {
            writer.WriteStartObject();
            foreach ((string name, string value) in tags)
            {
                writer.WriteString(name, value);
            }

            writer.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    /// <returns>The tags; null if the JSON is invalid.</returns>
    public static IReadOnlyDictionary<string, string>? Read(byte[]? json)
    {
        if (json is null or { Length: > BytesLimit })
        {
            return null;
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            Dictionary<string, string> tags = [];
            foreach (JsonProperty tag in document.RootElement.EnumerateObject())
            {
                if (!NameRules.IsValid(tag.Name) || tag.Value.GetString() is not { } value)
                {
                    return null;
                }

                tags[tag.Name] = value;
            }

            return new ReadOnlyDictionary<string, string>(tags);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
