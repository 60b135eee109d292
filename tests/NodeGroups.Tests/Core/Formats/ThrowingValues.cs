using System.Text.Json;
using System.Text.Json.Serialization;

namespace NodeGroups.Tests.Values;

/// <summary>An exception whose text cannot be had.</summary>
internal sealed class MuteException : Exception
{
    public override string Message => throw new NotSupportedException();
}

/// <summary>Exceptions that code of users throws, by name.</summary>
internal static class Throwing
{
    public static Exception Make(string kind) => kind switch
    {
        "missing key" => new KeyNotFoundException("no such shop"),
        "late" => new TimeoutException("no shop"),
        "memory" => new InsufficientMemoryException("a large shop"),
        "mute" => new MuteException(),
        _ => new InvalidOperationException(kind),
    };
}

/// <summary>A value whose constructor throws whatever its argument names.</summary>
internal sealed record ThrowingRecord
{
    public ThrowingRecord(string kind) => Kind = kind.Length == 0 ? kind : throw Throwing.Make(kind);

    public string Kind { get; }
}

/// <summary>A value whose setter throws, but not where it is made.</summary>
internal sealed class ThrowingSetter
{
    private readonly string _kind = string.Empty;

    public string Kind
    {
        get => _kind;
        set => throw Throwing.Make(value);
    }
}

/// <summary>A value that throws where it is written.</summary>
internal sealed class ThrowingGetter
{
    [JsonIgnore]
    public string Thrown { get; set; } = string.Empty;

    public string Kind
    {
        get => Thrown.Length == 0 ? Thrown : throw Throwing.Make(Thrown);
        set => Thrown = value;
    }
}

/// <summary>A value whose converter throws when it reads.</summary>
[JsonConverter(typeof(Converter))]
internal readonly record struct ThrowingConverted(string Kind)
{
    internal sealed class Converter : JsonConverter<ThrowingConverted>
    {
        public override ThrowingConverted Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw Throwing.Make(reader.GetString()!);

        public override void Write(
            Utf8JsonWriter writer, ThrowingConverted value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Kind);
    }
}

[JsonSerializable(typeof(ThrowingRecord))]
[JsonSerializable(typeof(ThrowingSetter))]
[JsonSerializable(typeof(ThrowingGetter))]
[JsonSerializable(typeof(ThrowingConverted))]
[JsonSerializable(typeof(Dictionary<string, string>))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(int))]
internal sealed partial class ThrowingJson : JsonSerializerContext;
