using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Describes the constructor parameters for which a JSON value has no property.</summary>
/// <param name="Parameters">The names of the missing parameters that have no default value.</param>
/// <param name="IsForeign">Whether the JSON has properties, but none that the type knows.</param>
internal sealed record ShapeMismatch(string Parameters, bool IsForeign);

/// <summary>
/// Detects JSON that lacks a constructor parameter of the type that reads it. The serializer would silently pass zero
/// or null for the parameter. Thread-safe.
/// </summary>
internal sealed class JsonShape
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, JsonShape> s_shapes = [];
    private static readonly JsonDocumentOptions s_lenient = new()
    {
        MaxDepth = JsonPayload.DepthLimit,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
    };

    private readonly JsonTypeInfo _type;
    private readonly Dictionary<string, JsonPropertyInfo> _properties = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<(JsonPropertyInfo Property, string Parameter)> _needed = [];
    private readonly bool _canBeForeign;

    private JsonShape(JsonTypeInfo type)
    {
        _type = type;
        foreach (JsonPropertyInfo property in type.Properties)
        {
            if (_properties.TryAdd(property.Name, property) && FindParameter(type, property) is { } parameter)
            {
                _needed.Add((property, parameter));
            }
        }

        _canBeForeign = _needed.Count > 0 && !type.Properties.Any(static property => property.IsExtensionData);
    }

    /// <summary>Returns the constructor parameters that the JSON lacks; null if none is missing.</summary>
    public static ShapeMismatch? Compare(byte[] json, JsonTypeInfo type)
    {
        if (type.Kind == JsonTypeInfoKind.None)
        {
            return null;
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(json, s_lenient);
            return Compare(document.RootElement, type);
        }
        catch (Exception exception)
            when (exception is JsonException or InvalidOperationException or NotSupportedException)
        {
            // Custom metadata may lack a nested type, and a name may contain half of a surrogate pair.
            return null;
        }
    }

    private static ShapeMismatch? Compare(JsonElement value, JsonTypeInfo type) => (type.Kind, value.ValueKind) switch
    {
        (not JsonTypeInfoKind.None, _) when Nullable.GetUnderlyingType(type.Type) is { } inner =>
            Compare(value, type.Options.GetTypeInfo(inner)),
        (JsonTypeInfoKind.Object, JsonValueKind.Object) =>
            s_shapes.GetValue(FindDerived(value, type), static one => new JsonShape(one))
                .CompareObject(value, type.PolymorphismOptions?.TypeDiscriminatorPropertyName),
        (JsonTypeInfoKind.Enumerable, JsonValueKind.Array) => CompareItems(value.EnumerateArray(), type),
        (JsonTypeInfoKind.Dictionary, JsonValueKind.Object) =>
            CompareItems(value.EnumerateObject().Select(static item => item.Value), type),
        _ => null,
    };

    private static ShapeMismatch? CompareItems(IEnumerable<JsonElement> items, JsonTypeInfo type) =>
        items.Select(item => ComparePart(item, type.ElementType!, type.Options))
            .FirstOrDefault(static mismatch => mismatch is not null);

    private static ShapeMismatch? ComparePart(JsonElement part, Type type, JsonSerializerOptions options) =>
        part.ValueKind is JsonValueKind.Object or JsonValueKind.Array
        && Compare(part, options.GetTypeInfo(type)) is { } mismatch
            ? mismatch with { IsForeign = false }
            : null;

    private static JsonTypeInfo FindDerived(JsonElement value, JsonTypeInfo type) =>
        type.PolymorphismOptions is { } kinds
        && value.TryGetProperty(kinds.TypeDiscriminatorPropertyName, out JsonElement name)
        && kinds.DerivedTypes.FirstOrDefault(kind => $"{kind.TypeDiscriminator}" == name.ToString())
            is { DerivedType: { } derived }
            ? type.Options.GetTypeInfo(derived)
            : type;

    /// <summary>Returns the name of a property's constructor parameter, unless that has a default.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A trimmed constructor is not checked.")]
    private static string? FindParameter(JsonTypeInfo type, JsonPropertyInfo property)
    {
        if (property.AssociatedParameter is { IsMemberInitializer: false } parameter)
        {
            return parameter.HasDefaultValue ? null : parameter.Name;
        }

        // The serializer fills a record struct through its setters.
        string? member = (property.AttributeProvider as MemberInfo)?.Name;
        return type.Type.IsValueType && type.Type.GetConstructors() is [{ } only]
            ? Array.Find(only.GetParameters(), one => one.Name == member && !one.HasDefaultValue)?.Name
            : null;
    }

    private static bool IsAlwaysWritten(JsonPropertyInfo property) =>
        property is { Get: not null, ShouldSerialize: null } && property.Options.DefaultIgnoreCondition switch
        {
            JsonIgnoreCondition.WhenWritingNull => !property.IsGetNullable,
            JsonIgnoreCondition.WhenWritingDefault => false,
            _ => true,
        };

    private ShapeMismatch? CompareObject(JsonElement value, string? discriminator)
    {
        HashSet<JsonPropertyInfo> found = [];
        ShapeMismatch? inPart = null;
        bool hasUnknown = false;
        foreach (JsonProperty given in value.EnumerateObject())
        {
            string name = given.Name;
            if (_properties.TryGetValue(name, out JsonPropertyInfo? property))
            {
                found.Add(property);
                if (property is { CustomConverter: null, Get: not null })
                {
                    inPart ??= ComparePart(given.Value, property.PropertyType, _type.Options);
                }
            }
            else if (name == "$ref" && _type.Options.ReferenceHandler is not null)
            {
                return null;
            }
            else
            {
                hasUnknown |= name != "$id" && name != discriminator;
            }
        }

        bool isForeign = _canBeForeign && hasUnknown && found.Count == 0;
        string missing = string.Join(", ", _needed
            .Where(needed => isForeign || (!found.Contains(needed.Property) && IsAlwaysWritten(needed.Property)))
            .Select(needed => $"{ExceptionText.NameOf(_type.Type)}.{needed.Parameter}"));
        return missing.Length > 0 ? new ShapeMismatch(missing, isForeign) : inPart;
    }
}
