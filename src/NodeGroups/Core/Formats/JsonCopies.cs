using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>Writes a value that has been read from JSON, in order to compare it with another.</summary>
internal static class JsonCopies
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> s_stateOnly = [];

    /// <summary>Creates metadata that can write a copy, and that omits the properties that a filter rejects.</summary>
    public static JsonSerializerOptions CreateOptions(
        JsonSerializerOptions declared, Func<JsonTypeInfo, JsonPropertyInfo, bool> isWritten)
    {
        // The copy's object members hold a JsonElement, for which generated metadata may have no entry.
        JsonSerializerOptions options = new(declared)
        {
            TypeInfoResolver = JsonTypeInfoResolver.Combine(declared.TypeInfoResolver, AnyJson.Default)
                .WithAddedModifier(type =>
                {
                    foreach (JsonPropertyInfo property in type.Properties)
                    {
                        if (!isWritten(type, property))
                        {
                            property.Get = null;
                        }
                    }
                }),
        };
        options.MakeReadOnly();
        return options;
    }

    /// <summary>Returns whether two values have the same JSON, apart from their computed properties.</summary>
    public static bool HaveSameState(object one, object other, JsonTypeInfo type) =>
        WriteState(one, type).AsSpan().SequenceEqual(WriteState(other, type));

    /// <summary>Runs an object's constructor again, with copies of its arguments; null if that fails.</summary>
    public static object? TryCreateAnother(object value, JsonTypeInfo type) =>
        Try(() => type.CreateObject?.Invoke() ?? JsonSerializer.Deserialize(WriteState(value, type), type));

    /// <summary>Runs a step that reading does not need, and that the application's code may reject.</summary>
    public static object? Try(Func<object?> step)
    {
        try
        {
            return step();
        }
        catch (Exception exception) when (exception.GetType() != typeof(OutOfMemoryException))
        {
            return null;
        }
    }

    private static byte[] WriteState(object value, JsonTypeInfo type) => JsonSerializer.SerializeToUtf8Bytes(
        value,
        s_stateOnly.GetValue(type.Options, static declared => CreateOptions(declared, HoldsState))
            .GetTypeInfo(type.Type));

    private static bool HoldsState(JsonTypeInfo type, JsonPropertyInfo property) => HiddenSetters.HoldsState(property);
}
