using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Adds public fields, especially those of tuples, to reflection-based JSON metadata.</summary>
/// <remarks><see cref="JsonSerializerOptions.IncludeFields"/> would break some types that serialize well without it. A
/// field may refer back to its owner, hold something unserializable such as a delegate, or have the name of a property.
/// This class omits such fields from types that have properties.</remarks>
[RequiresUnreferencedCode(ReflectionJson.Message)]
[RequiresDynamicCode(ReflectionJson.Message)]
internal static class PublicFields
{
    private static readonly JsonSerializerOptions s_options =
        new() { IncludeFields = true, TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    /// <summary>Adds the public fields of a type to its metadata.</summary>
    public static void Add(JsonTypeInfo type)
    {
        // If the type disallows unknown names, nodes that do not serialize fields would reject the whole value.
        if (type.Kind != JsonTypeInfoKind.Object
            || type.UnmappedMemberHandling == JsonUnmappedMemberHandling.Disallow)
        {
            return;
        }

        // Without its fields, a type with no properties would be empty, so no application relies on their omission.
        bool takesAll = type.Properties.Count == 0;
        foreach (FieldInfo field in type.Type.GetFields(BindingFlags.Instance | BindingFlags.Public))
        {
            string name = field.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
                ?? type.Options.PropertyNamingPolicy?.ConvertName(field.Name) ?? field.Name;
            if (field.GetCustomAttribute<JsonIgnoreAttribute>() is not { Condition: JsonIgnoreCondition.Always }
                && !type.Properties.Any(known => name.Equals(known.Name, StringComparison.OrdinalIgnoreCase))
                && (takesAll || IsData(field.FieldType, [])))
            {
                type.Properties.Add(Describe(type, field, name));
            }
        }
    }

    private static JsonPropertyInfo Describe(JsonTypeInfo type, FieldInfo field, string name)
    {
        JsonPropertyInfo property = type.CreateJsonPropertyInfo(field.FieldType, name);
        property.AttributeProvider = field;
        property.Get = field.GetValue;
        property.Set = field.IsInitOnly ? null : field.SetValue;
        property.CustomConverter = field.GetCustomAttribute<JsonConverterAttribute>()?.ConverterType is { } converter
            ? (JsonConverter?)Activator.CreateInstance(converter)
            : null;
        return property;
    }

    /// <summary>Returns whether each value of a type can surely be written and read.</summary>
    /// <param name="type">The type.</param>
    /// <param name="known">
    /// The types seen so far. A type that contains itself may form a cycle, so it is not data.
    /// </param>
    private static bool IsData(Type type, Dictionary<Type, bool> known)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (!known.TryGetValue(type, out bool isData))
        {
            known[type] = false;
            known[type] = isData = !IsOpaque(type) && Find(type) is { } json && IsData(json, known);
        }

        return isData;
    }

    private static bool IsData(JsonTypeInfo type, Dictionary<Type, bool> known) => type.Kind switch
    {
        JsonTypeInfoKind.None => true,
        JsonTypeInfoKind.Object =>
            (type.CreateObject is not null || type.ConstructorAttributeProvider is not null)
            && type.Properties.All(property => IsData(property.PropertyType, known)),
        _ => (type.CreateObject is not null || type.Type.IsArray || type.Type.IsInterface)
            && IsData(type.ElementType!, known),
    };

    /// <summary>Returns whether a type may hold any value, or none that can be written.</summary>
    private static bool IsOpaque(Type type) =>
        type == typeof(object) || type == typeof(JsonElement) || type == typeof(nint) || type == typeof(nuint)
        || type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(MemberInfo));

    private static JsonTypeInfo? Find(Type type)
    {
        try
        {
            return s_options.GetTypeInfo(type);
        }
        catch (Exception exception) when (exception is InvalidOperationException or NotSupportedException
            or ArgumentException)
        {
            return null;
        }
    }
}
