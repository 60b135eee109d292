using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>Converts a value to a JSON string and back, also as the key of a dictionary.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
/// <param name="expected">A description of the expected format, for error messages.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class TextJsonConverter<T>(string expected) : JsonConverter<T>
    where T : struct
{
    /// <inheritdoc/>
    /// <exception cref="JsonException">The string cannot be read.</exception>
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        TryParse(reader.GetString(), out T value) ? value : throw new JsonException($"{expected} was expected.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WriteStringValue(value.ToString());
    }

    /// <inheritdoc/>
    /// <exception cref="JsonException">The string cannot be read.</exception>
    public override T ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WritePropertyName(value.ToString()!);
    }

    /// <summary>Tries to parse a string.</summary>
    /// <param name="text">The string, or null if the JSON value is null.</param>
    /// <param name="value">The value; the default if the string is not valid.</param>
    /// <returns>True if the string is valid.</returns>
    protected abstract bool TryParse(string? text, out T value);
}
