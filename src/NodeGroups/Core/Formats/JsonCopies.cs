using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Writes a value that has been read from JSON, in order to compare it with another.</summary>
internal static class JsonCopies
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> s_options = [];

    public static byte[] Write(object? copy, JsonTypeInfo type)
    {
        // The copy's object members hold a JsonElement, for which generated metadata may have no entry.
        JsonSerializerOptions options = s_options.GetValue(type.Options, static declared =>
        {
            JsonSerializerOptions wider = new(declared)
            {
                TypeInfoResolver = JsonTypeInfoResolver.Combine(declared.TypeInfoResolver, AnyJson.Default),
            };
            wider.MakeReadOnly();
            return wider;
        });
        return JsonSerializer.SerializeToUtf8Bytes(copy, options.GetTypeInfo(type.Type));
    }
}
