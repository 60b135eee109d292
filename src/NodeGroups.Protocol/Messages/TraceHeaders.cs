namespace NodeGroups.Protocol;

/// <summary>The W3C headers that accompany a trace context. At least one of them is not empty.</summary>
/// <param name="State">The value of <c>tracestate</c>.</param>
/// <param name="Baggage">The value of <c>baggage</c>.</param>
internal sealed record TraceHeaders(string State, string Baggage)
{
    /// <summary>The limit for both headers of a call together. W3C asks for 512 and 8,192 characters.</summary>
    public const int CallLimit = 512 + 8192;

    /// <summary>The limit for both headers of a rumor together, which every member receives and retains.</summary>
    public const int RumorLimit = 1024;

    private const int ObjectBytes = 80;

    public int Length => State.Length + Baggage.Length;

    /// <summary>Gets the memory that the headers keep in use. Queues count it like a part of the payload.</summary>
    public int HeldBytes => ObjectBytes + (Length * sizeof(char));
}
