using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Provides JSON metadata that reads names in any case. By default, generated metadata writes <c>Name</c>, and
/// reflection <c>name</c>: without this, a receiver of the other kind would get defaults.</summary>
internal static class AnyCaseJson
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> s_options = [];

    /// <summary>Returns the metadata for reading values.</summary>
    /// <param name="type">The metadata that values are declared with.</param>
    /// <param name="isFound">Whether the options' resolver has certainly created it. Otherwise it is replaced only if
    /// the options return the same instance: the application may have changed it, or created it by hand.</param>
    /// <returns>The same metadata for scalars, for the library's values, if names are read in any case already, and if
    /// some names differ only in case.</returns>
    public static JsonTypeInfo<T> Find<T>(JsonTypeInfo<T> type, bool isFound = false)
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
            return isFound || options.GetTypeInfo(typeof(T)) == type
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
