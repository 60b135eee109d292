namespace NodeGroups.Protocol;

/// <summary>Encodes the bodies of call requests and replies, and computes upper bounds for their sizes.</summary>
internal static class CallFormat
{
    public static long Bound(in RequestContent request) =>
        96L + request.Group.Value.Length + request.Method.Length + request.TraceParent.Length + request.Payload.Length;

    public static long Bound(in RawReply reply) =>
        48L + Math.Min(ProtocolLimits.ErrorTextBytes, 3L * reply.ErrorText.Length) + reply.Payload.Length;

    /// <exception cref="ArgumentException">The message breaks a limit or rule that every receiver checks.</exception>
    public static void Write(ref WireWriter writer, ulong callId, in RequestContent request)
    {
        WireLimits.Require(callId > 0);
        writer.WriteVarint(callId);
        writer.WriteAscii(request.Group.Value);
        writer.WriteName(request.Method);
        writer.WriteVarint((ulong)Math.Clamp(request.Timeout.Ticks, 0, WireLimits.Timeout.Ticks));
        writer.WriteAscii(WireLimits.IsTraceParent(request.TraceParent) ? request.TraceParent : string.Empty);
        writer.WriteBytes(request.Payload.Span);
    }

    /// <inheritdoc cref="Write(ref WireWriter, ulong, in RequestContent)"/>
    public static void Write(ref WireWriter writer, ulong callId, in RawReply reply)
    {
        WireLimits.Require(WireLimits.IsValid(reply.Result) && callId > 0);
        writer.WriteVarint(callId);
        writer.WriteByte((byte)reply.Result);
        writer.WriteText(reply.ErrorText, ProtocolLimits.ErrorTextBytes);
        writer.WriteBytes(reply.Payload.Span);
    }
}
