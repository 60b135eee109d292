namespace NodeGroups.Protocol;

/// <summary>The distributed trace in which a rumor was published.</summary>
/// <param name="Parent">The trace context, in the W3C format.</param>
/// <param name="Headers">The trace's state and baggage; null if it has neither.</param>
internal sealed record PublishedTrace(string Parent, TraceHeaders? Headers = null)
{
    /// <summary>Gets the trace's state and baggage. The node's loop can replace them while other threads read.</summary>
    public TraceHeaders? Headers { get; private set; } = Headers;

    public bool HasHeaders => Headers?.Length > 0;

    public void OmitHeaders() => Headers = Headers?.Omit();
}
