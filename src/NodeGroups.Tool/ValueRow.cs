using System.Globalization;
using System.Text;
using System.Text.Json;

namespace NodeGroups.Tool;

/// <summary>Formats one shared value from a node's reply, for the CLI's table or JSON output.</summary>
internal sealed class ValueRow(JsonElement entry)
{
    /// <summary>The most characters of a value in a table.</summary>
    private const int PreviewLimit = 60;

    private readonly byte[] _value = entry.GetProperty("value").GetBytesFromBase64();
    private readonly DateTimeOffset _time = entry.GetProperty("time").GetDateTimeOffset();
    private readonly string _writer = entry.GetProperty("writer").GetString()!;
    private readonly string _writerName = entry.GetProperty("writerName").GetString()!;

    public static string[] Titles => ["KEY", "WRITTEN (UTC)", "BY", "VALUE"];

    public string Key { get; } = entry.GetProperty("key").GetString()!;

    /// <summary>Gets which member refuses the value as a shared setting, and why; null for none.</summary>
    public string? Refusal { get; } = entry.TryGetProperty("refusal", out JsonElement text) ? text.GetString() : null;

    /// <summary>Returns the value as one line without control characters; null if it is not valid JSON.</summary>
    public string? ToJson()
    {
        try
        {
            JsonDocument.Parse(_value, new JsonDocumentOptions { MaxDepth = JsonPayload.DepthLimit }).Dispose();
        }
        catch (JsonException)
        {
            return null;
        }

        // In valid JSON, control characters below U+0020 occur only between tokens, and the others only in strings.
        StringBuilder line = new();
        foreach (char character in Encoding.UTF8.GetString(_value))
        {
            if (!char.IsControl(character))
            {
                line.Append(character);
            }
            else if (character > ' ')
            {
                line.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:X4}");
            }
        }

        return line.ToString();
    }

    /// <summary>Returns the cells under <see cref="Titles"/>. A writer that is gone has only its id.</summary>
    public string[] ToCells()
    {
        string value = ToJson() ?? "(not valid JSON)";
        if (value.Length > PreviewLimit)
        {
            value = $"{value[..(PreviewLimit - (char.IsLowSurrogate(value[PreviewLimit - 1]) ? 2 : 1))]}…";
        }

        string time = _time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
        return [Key, time, _writerName.Length > 0 ? _writerName : _writer[..8], value];
    }

    public void WriteTo(Utf8JsonWriter json)
    {
        json.WriteString("key", Key);
        json.WriteString("time", _time);
        json.WriteString("writer", _writer);
        json.WriteString("writerName", _writerName);
        if (ToJson() is { } value)
        {
            json.WritePropertyName("value");
            json.WriteRawValue(value, skipInputValidation: true);
        }
        else
        {
            json.WriteString("error", "The value is not valid JSON.");
        }

        if (Refusal is not null)
        {
            json.WriteString("refusal", Refusal);
        }
    }
}
