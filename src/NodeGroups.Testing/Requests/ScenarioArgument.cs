using System.Reflection;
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
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { RefuseLosses } },
    };

    /// <exception cref="ArgumentException">The value would not arrive as it is.</exception>
    public static string Write<T>(T argument)
    {
        const string advice = "Pass plain values, such as numbers, strings, lists, tuples or records.";
        try
        {
            string json = JsonSerializer.Serialize(argument, s_json);
            T? copy = JsonSerializer.Deserialize<T>(json, s_json);
            return JsonSerializer.Serialize(copy, s_json) == json
                ? json
                : throw new JsonException("The value changes when it is serialized and deserialized.");
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException
            or InvalidOperationException)
        {
            throw new ArgumentException(
                $"An argument of type {typeof(T)} cannot be passed as JSON. {exception.Message} {advice}",
                nameof(argument),
                exception);
        }
    }

    public static object? Read(string json, Type type) => JsonSerializer.Deserialize(json, type, s_json);

    /// <summary>Refuses, at any depth, what would arrive as something else although its JSON stays the same.</summary>
    private static void RefuseLosses(JsonTypeInfo info)
    {
        if (info.Type == typeof(object))
        {
            throw new NotSupportedException(
                "A value that is declared as System.Object would not be deserialized as its original type.");
        }

        if (info.Kind != JsonTypeInfoKind.Object || Nullable.GetUnderlyingType(info.Type) is not null)
        {
            return;
        }

        bool isHidden = info.Properties.Count == 0
            && info.Type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Length > 0;
        Action<object>? own = info.OnSerializing;
        info.OnSerializing = value =>
        {
            if (value.GetType() != info.Type)
            {
                throw new NotSupportedException($"A {value.GetType()} would be deserialized as a {info.Type}.");
            }

            if (isHidden)
            {
                throw new NotSupportedException($"A {info.Type} has no public property or field.");
            }

            own?.Invoke(value);
        };
    }
}
