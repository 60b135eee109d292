using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>Writes arbitrary JSON unchanged, and the default <see cref="JsonElement"/> as null.</summary>
internal sealed class AnyJsonConverter : JsonConverter<JsonElement>
{
    private const int DefaultMaxDepth = 64;

    public override bool HandleNull => true;

    public override JsonElement Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonElement.ParseValue(ref reader);

    public override void Write(Utf8JsonWriter writer, JsonElement value, JsonSerializerOptions options)
    {
        if (value.ValueKind == JsonValueKind.Undefined)
        {
            writer.WriteNullValue();
            return;
        }

        int levels = (options.MaxDepth == 0 ? DefaultMaxDepth : options.MaxDepth) - writer.CurrentDepth;
        try
        {
            value.WriteTo(writer);
        }
        catch (InvalidOperationException exception) when (exception is not ObjectDisposedException)
        {
            // The writer's own message does not mention the levels around the value.
            throw new JsonException($"The JSON is nested deeper than {levels} levels.", exception);
        }
    }
}
