using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>The receiver's half of a <see cref="JsonContract"/>: it fills members that have no public setter, ignores
/// the case of names, and rejects JSON in which a parameter has another name. Thread-safe.</summary>
/// <remarks>By default, source-generated metadata writes <c>Name</c>, and reflection writes <c>name</c>. A
/// case-sensitive receiver that uses the other kind would silently get default values.</remarks>
/// <param name="declared">The metadata that values are declared with.</param>
/// <param name="contract">The contract; null to use the metadata as it is.</param>
internal sealed class JsonReceiver<T>(JsonTypeInfo<T> declared, JsonContract? contract)
{
    private readonly bool _checksShape = contract?.HasParameters == true;
    private volatile bool _ignoresCase = true;
    private volatile Reading? _current;
    private volatile Reading? _lenient;

    /// <summary>Gets the metadata that fills all members, and accepts unknown and missing properties.</summary>
    public JsonTypeInfo<T> Lenient => LenientReading.Type;

    private Reading LenientReading => _lenient ??= Create(ShapeCheck.SecondPass);

    private JsonTypeInfo<T> Unfilled => field ??= Modify(static (_, _) => { });

    /// <inheritdoc cref="ValueFormat{T}.Read"/>
    public Exception? Read(ReadOnlyMemory<byte> payload, [MaybeNull] out T value)
    {
        if (!_checksShape)
        {
            return ReadLeniently(payload, out value);
        }

        Reading reading = _current ??= Create(ShapeCheck.NoUnknownProperty);
        Exception? cause = JsonPayload.Read(payload, reading.Type, out value);
        if (cause is null && reading.Check != ShapeCheck.SecondPass)
        {
            return null;
        }

        if (JsonShape.Compare(payload, Lenient) is { Unknown: { } unknown } renamed)
        {
            value = default;
            return new JsonException(
                $"The JSON lacks {renamed.Parameters}, and has the unknown property '{PrintableText.From(unknown)}'. If you have "
                + "renamed a parameter, keep its old name with [property: JsonPropertyName].");
        }

        if (cause is not (JsonException or InvalidOperationException))
        {
            return cause;
        }

        Exception? remaining = ReadLeniently(payload, out value);
        if (remaining is null)
        {
            // Some sender has another version of the type. Each of its values would cost an exception.
            bool isTooStrict = cause is JsonException && reading.Check != ShapeCheck.SecondPass;
            _current = Create(isTooStrict ? reading.Check + 1 : reading.Check);
        }

        return remaining;
    }

    /// <summary>Reads a stored value. No rule may make it unreadable, so the declared metadata has the last word.</summary>
    /// <inheritdoc cref="ValueFormat{T}.Read" path="/returns"/>
    public Exception? ReadStored(ReadOnlyMemory<byte> payload, [MaybeNull] out T value)
    {
        Exception? cause = ReadLeniently(payload, out value);
        return cause is not null && contract?.FillsMembers == true
            ? JsonPayload.Read(payload, Unfilled, out value)
            : cause;
    }

    /// <summary>Reads a value without checking its shape.</summary>
    /// <inheritdoc cref="ValueFormat{T}.Read" path="/returns"/>
    public Exception? ReadLeniently(ReadOnlyMemory<byte> payload, [MaybeNull] out T value)
    {
        Reading reading = LenientReading;
        Exception? cause = JsonPayload.Read(payload, reading.Type, out value);
        if (cause is InvalidOperationException && reading.Type.Options.PropertyNameCaseInsensitive
            && !declared.Options.PropertyNameCaseInsensitive && JsonPayload.Read(payload, declared, out _) is null)
        {
            // A type that a converter reads has names that differ only in case.
            _ignoresCase = false;
            _lenient = reading = Create(ShapeCheck.SecondPass);
            return JsonPayload.Read(payload, reading.Type, out value);
        }

        return cause;
    }

    private Reading Create(ShapeCheck check)
    {
        bool isUnchanged = contract is null || (check == ShapeCheck.SecondPass && !contract.FillsMembers
            && (declared.Options.PropertyNameCaseInsensitive || !_ignoresCase));
        return new Reading(check, isUnchanged ? declared : Modify((rule, type) => rule.Prepare(type, check)));
    }

    private JsonTypeInfo<T> Modify(Action<JsonTypeRule, JsonTypeInfo> modifier) =>
        (JsonTypeInfo<T>?)(contract!.Modify(modifier, _ignoresCase) ?? contract.Modify(modifier)) ?? declared;

    private sealed record Reading(ShapeCheck Check, JsonTypeInfo<T> Type);
}
