using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>The payload format that serializes an application's values as JSON.</summary>
internal sealed class JsonFormat<T> : ValueFormat<T>
{
    private readonly Lazy<JsonTypeInfo<T>> _type;
    private JsonTypeInfo<T>? _reading;

    public JsonFormat(
        JsonTypeInfo<T> type, [CallerArgumentExpression(nameof(type))] string? parameterName = null)
    {
        ArgumentNullException.ThrowIfNull(type, parameterName);
        _type = new Lazy<JsonTypeInfo<T>>(type);
    }

    /// <summary>
    /// Defers creating the metadata until its first use. Every process declares all of the library's methods, but uses
    /// few.
    /// </summary>
    public JsonFormat(
        Func<JsonTypeInfo<T>> type, [CallerArgumentExpression(nameof(type))] string? parameterName = null)
    {
        ArgumentNullException.ThrowIfNull(type, parameterName);
        _type = new Lazy<JsonTypeInfo<T>>(type);
    }

    public JsonTypeInfo<T> Type => _type.Value;

    /// <inheritdoc cref="AnyCaseJson.Find" path="/param[@name='isFromResolver']"/>
    public bool IsFromResolver { get; init; }

    public override byte[] Write(T value) => JsonPayload.Write(value, Type);

    public override bool TryRead(ReadOnlyMemory<byte> payload, [MaybeNull] out T value) =>
        Read(payload, out value) is null;

    /// <inheritdoc/>
    public override Exception? Read(ReadOnlyMemory<byte> payload, [MaybeNull] out T value)
    {
        JsonTypeInfo<T> reading = _reading ??= AnyCaseJson.Find(Type, IsFromResolver);
        Exception? cause = JsonPayload.Read(payload, reading, out value);
        if (cause is InvalidOperationException && reading != Type && JsonPayload.Read(payload, Type, out value) is null)
        {
            // A derived type has names that differ only in case.
            _reading = Type;
            return null;
        }

        return cause;
    }
}
