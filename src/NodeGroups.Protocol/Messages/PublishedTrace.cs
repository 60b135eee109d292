namespace NodeGroups.Protocol;

/// <summary>The distributed trace in which a rumor was published.</summary>
/// <param name="Parent">The trace context, in the W3C format.</param>
/// <param name="Headers">The trace's state and baggage; null if it has neither.</param>
internal sealed record PublishedTrace(string Parent, TraceHeaders? Headers = null);
