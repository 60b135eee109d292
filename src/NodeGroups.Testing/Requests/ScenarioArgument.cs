using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups.Testing;

/// <summary>Carries the argument of a scenario to another process, as JSON.</summary>
internal static class ScenarioArgument
{
    private static readonly JsonSerializerOptions s_json = new()
    {
        IncludeFields = true, // for tuples
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };

    /// <exception cref="ArgumentException">The value would not arrive as it is.</exception>
    public static string Write<T>(T argument)
    {
        const string advice = "Pass plain values: numbers, text, lists, tuples or records.";
        try
        {
            string json = JsonSerializer.Serialize(argument, s_json);
            T? copy = JsonSerializer.Deserialize<T>(json, s_json);
            bool isSameKind = copy?.GetType() == argument?.GetType() || copy is System.Collections.IEnumerable;
            return isSameKind && JsonSerializer.Serialize(copy, s_json) == json
                ? json
                : throw new ArgumentException($"The {typeof(T)} changes on its way as JSON. {advice}", nameof(argument));
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException
            or InvalidOperationException)
        {
            throw new ArgumentException($"A {typeof(T)} cannot travel as JSON. {advice}", nameof(argument), exception);
        }
    }

    public static object? Read(string json, Type type) => JsonSerializer.Deserialize(json, type, s_json);
}
