namespace NodeGroups.Protocol;

/// <summary>The W3C headers that accompany a trace context.</summary>
/// <param name="State">The value of <c>tracestate</c>.</param>
/// <param name="Baggage">The value of <c>baggage</c>.</param>
internal sealed record TraceHeaders(string State, string Baggage)
{
    /// <summary>The limit for both headers of a call together. W3C asks for 512 and 8,192 characters.</summary>
    public const int CallLimit = 512 + 8192;

    /// <summary>The limit for both headers of a rumor together, which every member receives and retains.</summary>
    public const int RumorLimit = 1024;

    /// <summary>The overhead of the objects, including the trace context.</summary>
    private const int ObjectBytes = 256;

    public int Length => State.Length + Baggage.Length;

    /// <summary>Gets the memory that the headers keep in use.</summary>
    public int HeldBytes => ObjectBytes + (Length * sizeof(char));

    public int Entries => CountEntries(State) + CountEntries(Baggage);

    /// <summary>Gets the number of entries that this node has omitted for lack of memory. It is not sent.</summary>
    public int OmittedEntries { get; private init; }

    public static int CountEntries(string header) => header.Length == 0 ? 0 : header.AsSpan().Count(',') + 1;

    /// <summary>Returns empty headers that remember how many entries are missing, so that a reader can count
    /// them.</summary>
    public TraceHeaders Omit() => new(string.Empty, string.Empty) { OmittedEntries = OmittedEntries + Entries };
}
