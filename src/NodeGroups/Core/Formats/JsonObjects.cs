using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Lists the objects in a JSON value that receivers read, each with the metadata that reads it.</summary>
/// <remarks>The serializer does not report which properties an object had. <see cref="JsonShape"/> needs them to find a
/// renamed parameter, and <see cref="JsonRoundTrip"/> to find a property that would arrive changed.</remarks>
internal static class JsonObjects
{
    /// <param name="value">The object.</param>
    /// <param name="type">The metadata that reads the object.</param>
    /// <param name="discriminator">The name of the property that tells derived types apart, if there is one.</param>
    public delegate void Visitor(JsonElement value, JsonTypeInfo type, string? discriminator);

    public static JsonDocumentOptions Lenient => new()
    {
        MaxDepth = JsonPayload.DepthLimit,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
    };

    /// <summary>Passes each object to a callback, outer objects first.</summary>
    /// <param name="json">The JSON.</param>
    /// <param name="type">A receiver's metadata, in which only computed properties lack a setter.</param>
    /// <param name="visit">The callback.</param>
    /// <exception cref="JsonException">The JSON is not valid.</exception>
    /// <exception cref="InvalidOperationException">A name contains half of a surrogate pair.</exception>
    public static void Visit(ReadOnlyMemory<byte> json, JsonTypeInfo type, Visitor visit)
    {
        using JsonDocument document = JsonDocument.Parse(json, Lenient);
        Visit(document.RootElement, type, visit);
    }

    private static void Visit(JsonElement value, JsonTypeInfo type, Visitor visit)
    {
        switch (type.Kind, value.ValueKind)
        {
            case (not JsonTypeInfoKind.None, _) when Nullable.GetUnderlyingType(type.Type) is { } inner:
                VisitPart(value, inner, type.Options, visit);
                break;
            case (JsonTypeInfoKind.Object, JsonValueKind.Object):
                VisitObject(value, type, visit);
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Object)
                when value.TryGetProperty("$values"u8, out JsonElement items) && items.ValueKind == JsonValueKind.Array:
                Visit(items, type, visit);
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                foreach (JsonElement item in value.EnumerateArray())
                {
                    VisitPart(item, type.ElementType!, type.Options, visit);
                }

                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object):
                foreach (JsonProperty item in value.EnumerateObject())
                {
                    VisitPart(item.Value, type.ElementType!, type.Options, visit);
                }

                break;
        }
    }

    private static void VisitObject(JsonElement value, JsonTypeInfo declared, Visitor visit)
    {
        if (declared.Options.ReferenceHandler is not null && value.TryGetProperty("$ref"u8, out _))
        {
            return;
        }

        JsonTypeInfo type = FindDerived(value, declared);
        visit(value, type, declared.PolymorphismOptions?.TypeDiscriminatorPropertyName);
        JsonShape shape = JsonShape.Of(type);
        foreach (JsonProperty given in value.EnumerateObject())
        {
            if (given.Value.ValueKind is JsonValueKind.Object or JsonValueKind.Array
                && shape.FindProperty(given.Name) is { CustomConverter: null, Get: not null } property
                && ReadableTypes.IsRead(property))
            {
                VisitPart(given.Value, property.PropertyType, type.Options, visit);
            }
        }
    }

    private static void VisitPart(JsonElement part, Type type, JsonSerializerOptions options, Visitor visit)
    {
        // Custom metadata may lack a nested type.
        if (part.ValueKind is JsonValueKind.Object or JsonValueKind.Array
            && options.TryGetTypeInfo(type, out JsonTypeInfo? json))
        {
            Visit(part, json, visit);
        }
    }

    private static JsonTypeInfo FindDerived(JsonElement value, JsonTypeInfo type) =>
        type.PolymorphismOptions is { } kinds
        && value.TryGetProperty(kinds.TypeDiscriminatorPropertyName, out JsonElement name)
        && kinds.DerivedTypes.FirstOrDefault(kind => $"{kind.TypeDiscriminator}" == name.ToString())
            is { DerivedType: { } derived }
            ? type.Options.GetTypeInfo(derived)
            : type;
}
