using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Tells the public fields that hold data from those that cannot travel, such as a reference to a parent or a
/// delegate.</summary>
internal static class DataTypes
{
    /// <summary>Returns whether the values of a field can be written and read. A read-only <c>object</c> is a
    /// lock.</summary>
    /// <param name="field">The field.</param>
    /// <param name="options">Options that include fields.</param>
    public static bool Contains(FieldInfo field, JsonSerializerOptions options) =>
        field.FieldType == typeof(object) ? !field.IsInitOnly : IsData(field.FieldType, options, []);

    /// <param name="type">The type.</param>
    /// <param name="options">The source of metadata.</param>
    /// <param name="known">
    /// The types seen so far. A type that contains itself may form a cycle, so it is not data.
    /// </param>
    private static bool IsData(Type type, JsonSerializerOptions options, Dictionary<Type, bool> known)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (!known.TryGetValue(type, out bool isData))
        {
            known[type] = false;
            known[type] = isData = !IsOpaque(type) && Find(type, options) is { } json && IsData(json, known);
        }

        return isData;
    }

    private static bool IsData(JsonTypeInfo type, Dictionary<Type, bool> known) => type.Kind switch
    {
        JsonTypeInfoKind.None => true,
        JsonTypeInfoKind.Object when type is { Type.IsAbstract: true, PolymorphismOptions: { } kinds } =>
            kinds.DerivedTypes.All(kind =>
                kind.TypeDiscriminator is not null && IsData(kind.DerivedType, type.Options, known)),
        JsonTypeInfoKind.Object =>
            (type.CreateObject is not null || type.ConstructorAttributeProvider is not null)
            && type.Properties.All(property => IsData(property.PropertyType, type.Options, known)),
        _ => (type.CreateObject is not null || type.Type.IsInterface || ReadableTypes.CanCreate(type))
            && IsData(type.ElementType!, type.Options, known),
    };

    /// <summary>Returns whether a type has no value that can be written.</summary>
    private static bool IsOpaque(Type type) => type == typeof(nint) || type == typeof(nuint)
        || type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(MemberInfo));

    private static JsonTypeInfo? Find(Type type, JsonSerializerOptions options)
    {
        try
        {
            return options.GetTypeInfo(type);
        }
        catch (Exception exception) when (exception is InvalidOperationException or NotSupportedException
            or ArgumentException)
        {
            return null;
        }
    }
}
