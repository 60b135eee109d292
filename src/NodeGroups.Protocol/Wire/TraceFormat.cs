namespace NodeGroups.Protocol;

/// <summary>Encodes and decodes the messages that carry a distributed trace ahead of a rumor or a call.</summary>
internal static class TraceFormat
{
    public static long Bound(RumorTrace message) =>
        64L + message.Group.Value.Length + message.Trace.Parent.Length + (message.Trace.Headers?.Length ?? 0);

    public static long Bound(CallHeaders message) => 16L + message.Headers.Length;

    /// <summary>Writes the fields that follow the group.</summary>
    public static MessageTag Write(ref WireWriter writer, RumorTrace message)
    {
        WireLimits.Require(
            !message.Origin.IsNone && message.Sequence > 0 && WireLimits.IsTraceParent(message.Trace.Parent));
        WireLimits.Require(message.Count is >= 1 and <= ProtocolLimits.RumorsPerRun);
        writer.WriteId(message.Origin);
        writer.WriteVarint(message.Sequence);
        writer.WriteAscii(message.Trace.Parent);
        if (message is { Count: 1, Trace.HasHeaders: false })
        {
            return MessageTag.RumorTrace;
        }

        writer.WriteVarint((ulong)message.Count);
        if (message.Trace.Headers is not { Length: > 0 } headers)
        {
            return MessageTag.RunTrace;
        }

        Write(ref writer, headers, TraceHeaders.RumorLimit);
        return MessageTag.RunHeaders;
    }

    public static MessageTag Write(ref WireWriter writer, CallHeaders message)
    {
        WireLimits.Require(message.CallId > 0);
        writer.WriteVarint(message.CallId);
        Write(ref writer, message.Headers, TraceHeaders.CallLimit);
        return MessageTag.CallHeaders;
    }

    public static RumorTrace? ReadRumorTrace(ref WireReader reader, MessageTag tag)
    {
        if (!reader.TryReadName(optional: false, out GroupName group)
            || !reader.TryReadNode(out NodeId origin)
            || !reader.TryReadVarint(out ulong sequence) || sequence == 0
            || !reader.TryReadText(WireLimits.TraceParentBytes, out string parent) || !WireLimits.IsTraceParent(parent))
        {
            return null;
        }

        if (tag == MessageTag.RumorTrace)
        {
            return new RumorTrace(group, origin, sequence, new PublishedTrace(parent));
        }

        if (sequence > long.MaxValue || !reader.TryReadVarint(ProtocolLimits.RumorsPerRun, out ulong count))
        {
            return null;
        }

        TraceHeaders? headers = tag == MessageTag.RunHeaders ? ReadHeaders(ref reader, TraceHeaders.RumorLimit) : null;
        bool isValid = tag == MessageTag.RunHeaders ? count > 0 && headers is not null : count > 1;
        return isValid
            ? new RumorTrace(group, origin, sequence, new PublishedTrace(parent, headers)) { Count = (int)count }
            : null;
    }

    public static CallHeaders? ReadCallHeaders(ref WireReader reader) =>
        reader.TryReadVarint(out ulong id) && id > 0 && ReadHeaders(ref reader, TraceHeaders.CallLimit) is { } headers
            ? new CallHeaders(id, headers)
            : null;

    private static void Write(ref WireWriter writer, TraceHeaders headers, int limit)
    {
        WireLimits.Require(IsValid(headers, limit));
        writer.WriteAscii(headers.State);
        writer.WriteAscii(headers.Baggage);
    }

    private static TraceHeaders? ReadHeaders(ref WireReader reader, int limit)
    {
        if (!reader.TryReadText(limit, out string state) || !reader.TryReadText(limit, out string baggage))
        {
            return null;
        }

        TraceHeaders headers = new(state, baggage);
        return IsValid(headers, limit) ? headers : null;
    }

    private static bool IsValid(TraceHeaders headers, int limit) => headers.Length > 0 && headers.Length <= limit
        && WireLimits.IsHeaderText(headers.State) && WireLimits.IsHeaderText(headers.Baggage);
}
