using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Finds out which types the serializer can read. It writes many more, such as interfaces.</summary>
internal static class ReadableTypes
{
    /// <summary>Returns whether the serializer can create an object or a collection, whatever its parts are.</summary>
    public static bool CanCreate(JsonTypeInfo json) => json.Kind switch
    {
        JsonTypeInfoKind.Object => json.CreateObject is not null || HasBoundConstructor(json),
        JsonTypeInfoKind.Enumerable => json.Type.IsArray || IsSupported(json, "[]"u8),
        _ => json.KeyType != typeof(object) && IsSupported(json, "{}"u8),
    };

    /// <summary>Returns whether the serializer can read every value of a property, with all its parts.</summary>
    public static bool CanRead(JsonPropertyInfo property) => CanRead(property, []);

    /// <summary>Returns whether the serializer reads a property, and does not skip it.</summary>
    public static bool IsRead(JsonPropertyInfo property) =>
        property.Set is not null || property.AssociatedParameter is not null
        || property.ObjectCreationHandling == JsonObjectCreationHandling.Populate;

    /// <summary>Returns whether metadata was generated only for serialization, and so describes no members.</summary>
    public static bool IsWriteOnly(JsonTypeInfo json) =>
        json is { Kind: JsonTypeInfoKind.Object, Properties.Count: 0, OriginatingResolver: JsonSerializerContext }
        && Probe(json, "{}"u8) is InvalidOperationException;

    public static bool IsBuiltIn(JsonConverter converter) =>
        converter.GetType().Assembly == typeof(JsonConverter).Assembly;

    /// <summary>Reads a sample, because metadata does not say which collections and converters can read.</summary>
    public static Exception? Probe(JsonTypeInfo json, ReadOnlySpan<byte> sample)
    {
        try
        {
            JsonSerializer.Deserialize(sample, json);
            return null;
        }
        catch (Exception exception) when (exception.GetType() != typeof(OutOfMemoryException))
        {
            return exception;
        }
    }

    private static bool CanRead(JsonPropertyInfo property, HashSet<Type> seen) =>
        property.CustomConverter is not null || CanRead(property.PropertyType, property.Options, seen);

    private static bool CanRead(Type type, JsonSerializerOptions options, HashSet<Type> seen)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (!seen.Add(type))
        {
            return true;
        }

        if (!options.TryGetTypeInfo(type, out JsonTypeInfo? json))
        {
            return false;
        }

        if (json.Kind == JsonTypeInfoKind.None)
        {
            return IsBuiltIn(json.Converter) || IsSupported(json, "0"u8);
        }

        if (json.PolymorphismOptions is { } kinds
            && !kinds.DerivedTypes.All(kind => CanRead(kind.DerivedType, options, seen)))
        {
            return false;
        }

        if (json.Kind != JsonTypeInfoKind.Object)
        {
            return CanCreate(json) && !TypeState.IsStack(type) && CanRead(json.ElementType!, options, seen);
        }

        // Receivers would replace one of .NET's objects, such as a lock or a timer, with an empty one.
        JsonPropertyInfo[] read = [.. json.Properties.Where(static one => one.Get is not null && IsRead(one))];
        return (CanCreate(json) || json.PolymorphismOptions is not null)
            && (read.Length > 0 || !TypeState.IsOfDotNet(type))
            && Array.TrueForAll(read, property => CanRead(property, seen));
    }

    private static bool HasBoundConstructor(JsonTypeInfo json) =>
        !json.Type.IsAbstract && json.ConstructorAttributeProvider is ConstructorInfo constructor
        && constructor.GetParameters().Length
            == json.Properties.Count(static property => property.AssociatedParameter is { IsMemberInitializer: false });

    /// <summary>Returns whether reading a sample succeeds, or fails only because of the sample.</summary>
    private static bool IsSupported(JsonTypeInfo json, ReadOnlySpan<byte> sample) =>
        Probe(json, sample) is null or JsonException or FormatException or ArgumentException;
}
