using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups.Testing;

/// <summary>
/// Serializes a scenario's argument as JSON for the child process, and rejects values that JSON would not preserve.
/// </summary>
internal static class ScenarioArgument
{
    private static readonly JsonSerializerOptions s_json = new()
    {
        IncludeFields = true, // for tuples
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { RefuseLosses } },
    };

    /// <exception cref="ArgumentException">The value does not survive a JSON round trip.</exception>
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

    /// <summary>
    /// Rejects nested or top-level values that lose their type or state although their JSON round-trips.
    /// </summary>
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
