using System.Buffers.Binary;

namespace NodeGroups.Protocol;

/// <summary>Encodes and decodes batches of rumors (<see cref="RumorRun"/>), and the acknowledgements and
/// acknowledgement requests of flow control.</summary>
internal static class StreamMessageFormat
{
    /// <summary>Gets an upper limit of the bytes of a body.</summary>
    public static long Bound(GossipEnvelope message) =>
        96L + message.Group.Value.Length + (message is RumorRun run ? run.First.Topic.Length + run.Payloads.Length : 0);

    /// <summary>Writes what follows the group's name.</summary>
    /// <exception cref="ArgumentException">The message breaks a limit or rule that every receiver checks.</exception>
    public static MessageTag Write(ref WireWriter writer, GossipEnvelope message)
    {
        switch (message)
        {
            case RumorRun run:
                WireLimits.Require(IsValid(run));
                writer.WriteId(run.First.Origin);
                writer.WriteVarint(run.First.Sequence);
                writer.WriteVarint((ulong)run.First.Hops);
                writer.WriteVarint(run.First.Route);
                writer.WriteByte((byte)run.First.Kind);
                writer.WriteName(run.First.Topic);
                writer.WriteVarint((ulong)run.Count);
                writer.WriteBytes(run.Payloads.Span);
                return MessageTag.RumorRun;
            case ReceiptRequest request:
                writer.WriteVarint(request.After);
                writer.WriteVarint(request.Last);
                writer.WriteVarint(request.Confirmed);
                return MessageTag.ReceiptRequest;
            default:
                writer.WriteVarint(((Receipt)message).Last);
                return MessageTag.Receipt;
        }
    }

    /// <summary>Reads a body; returns null if it is not valid.</summary>
    public static GossipEnvelope? Read(ref WireReader reader, MessageTag tag) =>
        !reader.TryReadName(optional: false, out GroupName group) ? null : tag switch
        {
            MessageTag.RumorRun => ReadRun(ref reader, group) is { } run && IsValid(run) ? run : null,
            MessageTag.ReceiptRequest => ReadRequest(ref reader, group),
            _ => reader.TryReadVarint(out ulong last) ? new Receipt(group, last) : null,
        };

    private static ReceiptRequest? ReadRequest(ref WireReader reader, GroupName group) =>
        reader.TryReadVarint(out ulong after) && reader.TryReadVarint(out ulong last)
        && reader.TryReadVarint(out ulong confirmed)
            ? new ReceiptRequest(group, after, last, confirmed)
            : null;

    private static RumorRun? ReadRun(ref WireReader reader, GroupName group) =>
        reader.TryReadNode(out NodeId origin) && reader.TryReadVarint(out ulong first)
        && reader.TryReadVarint(int.MaxValue, out ulong hops) && reader.TryReadVarint(uint.MaxValue, out ulong route)
        && reader.TryReadByte(out byte kind) && reader.TryReadName(optional: false, out GroupName topic)
        && reader.TryReadVarint(int.MaxValue, out ulong count) && reader.TryReadSlice(out ReadOnlyMemory<byte> payloads)
            ? new RumorRun(
                new RumorMessage(group, origin, first, (int)hops, (RumorKind)kind, topic.Value, default, (uint)route),
                (int)count,
                payloads)
            : null;

    private static bool IsValid(RumorRun run) =>
        run.First is { Sequence: > 0 and <= long.MaxValue, Hops: >= 0, Origin.IsNone: false }
        && run.First.Kind is RumorKind.Message or RumorKind.Invocation
        && run.Count is > 0 and <= ProtocolLimits.RumorsPerRun
        && HasPayloads(run.Payloads.Span, run.Count);

    private static bool HasPayloads(ReadOnlySpan<byte> bytes, int count)
    {
        int position = 0;
        for (; count > 0 && position <= bytes.Length - RumorRun.LengthBytes; count--)
        {
            int length = BinaryPrimitives.ReadUInt16LittleEndian(bytes[position..]);
            if (length > ProtocolLimits.RunPayloadBytes)
            {
                return false;
            }

            position += RumorRun.LengthBytes + length;
        }

        return count == 0 && position == bytes.Length;
    }
}
