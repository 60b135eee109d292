using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace NodeGroups;

/// <summary>The sender's half of a <see cref="JsonContract"/>: it throws for a value that would not arrive whole. The
/// JSON is always that of the declared metadata. Thread-safe.</summary>
internal sealed class JsonSender<T>
{
    /// <summary>Callbacks and services declare their types with each use.</summary>
    private static readonly ConditionalWeakTable<JsonTypeInfo, JsonSender<T>> s_senders = [];

    private readonly JsonTypeInfo<T> _declared;
    private readonly JsonContract? _contract;
    private readonly PlainValues? _plain;
    private JsonTypeInfo? _checking;

    private JsonSender(JsonTypeInfo<T> declared, JsonContract? contract)
    {
        (_declared, _contract) = (declared, contract);
        _plain = contract is null ? null : PlainValues.Of(contract);
        Receiver = new JsonReceiver<T>(declared, contract);
    }

    public JsonReceiver<T> Receiver { get; }

    /// <inheritdoc cref="JsonContract.Find" path="/param"/>
    public static JsonSender<T> Of(JsonTypeInfo<T> type, bool isFromResolver) =>
        s_senders.TryGetValue(type, out JsonSender<T>? known)
            ? known
            : s_senders.GetOrAdd(type, new JsonSender<T>(type, JsonContract.Find(type, isFromResolver)));

    /// <param name="value">The value.</param>
    /// <param name="readsBack">Whether to read the JSON back, even if no rule requires that.</param>
    /// <exception cref="NotSupportedException">The value would not arrive whole.</exception>
    public JsonOutput Write(T value, bool readsBack)
    {
        JsonOutput json;
        if (_plain is null || value is null || _plain.Contains(value))
        {
            json = JsonPayload.WritePooled(value, _declared);
        }
        else
        {
            int doubts = JsonRoundTrip.Doubts;
            json = JsonPayload.WritePooled(value, _checking ??= _contract!.Modify(AddCheck) ?? _declared);
            readsBack |= doubts != JsonRoundTrip.Doubts;
        }

        if (readsBack)
        {
            JsonRoundTrip.Check(value, json.Written.ToArray(), _declared, Receiver, _contract);
        }

        return json;
    }

    private static void AddCheck(JsonTypeRule rule, JsonTypeInfo type)
    {
        if (rule.ChecksValues)
        {
            type.OnSerializing += rule.Check;
        }
    }
}
