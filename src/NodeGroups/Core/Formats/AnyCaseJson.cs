using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Provides JSON metadata that reads property names case-insensitively.</summary>
/// <remarks>
/// By default, source-generated metadata writes <c>Name</c>, and reflection writes <c>name</c>. A case-sensitive
/// receiver that uses the other kind would silently get default values.
/// </remarks>
internal static class AnyCaseJson
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> s_options = [];

    /// <summary>Returns the metadata for reading values.</summary>
    /// <param name="type">The metadata that values are declared with.</param>
    /// <param name="isFromResolver">
    /// True if the options' resolver is known to have created the metadata. Otherwise, the metadata is replaced only if
    /// the options return the same instance, because the application may have customized it.
    /// </param>
    /// <returns>
    /// The original metadata for scalars, for the library's types, for case-insensitive options, and for types with
    /// names that differ only in case.
    /// </returns>
    public static JsonTypeInfo<T> Find<T>(JsonTypeInfo<T> type, bool isFromResolver = false)
    {
        ArgumentNullException.ThrowIfNull(type);
        JsonSerializerOptions options = type.Options;
        if (type.Kind == JsonTypeInfoKind.None || options.PropertyNameCaseInsensitive
            || type.OriginatingResolver is not { } resolver
            || resolver.GetType().Assembly == typeof(AnyCaseJson).Assembly)
        {
            return type;
        }

        try
        {
            // The serializer does the same when it reads the first value.
            options.MakeReadOnly();
            return isFromResolver || options.GetTypeInfo(typeof(T)) == type
                ? (JsonTypeInfo<T>)s_options.GetValue(options, Copy).GetTypeInfo(typeof(T))
                : type;
        }
        catch (Exception exception) when (exception is InvalidOperationException or NotSupportedException)
        {
            return type;
        }
    }

    private static JsonSerializerOptions Copy(JsonSerializerOptions options)
    {
        JsonSerializerOptions copy = new(options) { PropertyNameCaseInsensitive = true };
        copy.MakeReadOnly();
        return copy;
    }
}
