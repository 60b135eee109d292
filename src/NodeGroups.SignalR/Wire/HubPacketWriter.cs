using System.Diagnostics;
using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR;

/// <summary>Serializes the packets that SignalR servers send each other.</summary>
/// <remarks>
/// Numbers and lengths are varints, with seven bits per byte. Each UTF-16 unit of a string is a varint too, because a
/// name can be any string, even one that UTF-8 cannot represent.
/// </remarks>
internal ref struct HubPacketWriter
{
    /// <summary>The size of the largest message of a channel.</summary>
    public const int BytesLimit = 8 << 20;

    /// <summary>The array; null while the writer only counts.</summary>
    private byte[]? _bytes;
    private long _position;

    /// <exception cref="ArgumentException">The packet is larger than a channel allows.</exception>
    public static byte[] Write(HubPacket packet)
    {
        HubPacketWriter writer = default;
        writer.WritePacket(packet);
        if (writer._position > BytesLimit)
        {
            throw new ArgumentException(
                $"The message has {writer._position} bytes, summed over all hub protocols, but at most {BytesLimit} "
                + "(8 MiB) are allowed. Send the location of the data instead, and let the client fetch it.");
        }

        byte[] bytes = new byte[writer._position];
        writer = new HubPacketWriter { _bytes = bytes };
        writer.WritePacket(packet);
        return bytes;
    }

    private void WritePacket(HubPacket packet)
    {
        switch (packet)
        {
            case Delivery delivery:
                Write(HubPacketKind.Delivery);
                Write(delivery.Stamp);
                Write(delivery.Keys.Length);
                foreach (RouteKey key in delivery.Keys)
                {
                    Write(key);
                }

                Write(delivery.Excluded.Length);
                foreach (string connectionId in delivery.Excluded)
                {
                    Write(connectionId);
                }

                Write(delivery.Payloads);
                break;
            case Mute mute:
                Write(HubPacketKind.Mute);
                Write(mute.Key);
                Write(mute.Stamp);
                break;
            case Answer answer:
                WriteAnswer(answer);
                break;
            case Cancellation cancellation:
                Write(HubPacketKind.Cancellation);
                Write(cancellation.InvocationId);
                break;
            case GapNotice:
                Write(HubPacketKind.GapNotice);
                break;
            default:
                WriteRequest((Request)packet);
                break;
        }
    }

    private void WriteAnswer(Answer answer)
    {
        Write(HubPacketKind.Answer);
        Write(answer.Id);
        Write(answer.IsFound ? 1 : 0);
        Write(answer.Error ?? "");
        Write(answer.Payloads);
        Write(answer.Connections.Length);
        foreach ((string connectionId, string userId) in answer.Connections)
        {
            Write(connectionId);
            Write(userId);
        }
    }

    private void WriteRequest(Request request)
    {
        switch (request.Query)
        {
            case Unmute unmute:
                Write(HubPacketKind.Unmute);
                Write(request.Id);
                Write(unmute.Key);
                break;
            case GroupChange change:
                Write(HubPacketKind.GroupChange);
                Write(request.Id);
                Write(change.ConnectionId);
                Write(change.GroupName);
                Write(change.IsJoin ? 1 : 0);
                break;
            case ClientCall call:
                Write(HubPacketKind.ClientCall);
                Write(request.Id);
                Write(call.ConnectionId);
                Write(call.InvocationId);
                Write(call.Payloads);
                break;
            case PresenceQuery query:
                Write(HubPacketKind.PresenceQuery);
                Write(request.Id);
                Write(query.Key);
                break;
            default:
                throw new UnreachableException();
        }
    }

    private void Write(SerializedMessage[] payloads)
    {
        Write(payloads.Length);
        foreach (SerializedMessage payload in payloads)
        {
            Write(payload.ProtocolName);
            Write(payload.Serialized.Length);
            if (_bytes is not null)
            {
                payload.Serialized.Span.CopyTo(_bytes.AsSpan((int)_position));
            }

            _position += payload.Serialized.Length;
        }
    }

    private void Write(RouteKey key)
    {
        Write((long)key.Kind);
        Write(key.Name);
    }

    private void Write(string text)
    {
        Write(text.Length);
        foreach (char unit in text)
        {
            Write((long)unit);
        }
    }

    private void Write(HubPacketKind kind) => WriteByte((byte)kind);

    private void Write(long number)
    {
        for (; number >= 0x80; number >>= 7)
        {
            WriteByte((byte)(number | 0x80));
        }

        WriteByte((byte)number);
    }

    private void WriteByte(byte value)
    {
        _bytes?[_position] = value;
        _position++;
    }
}
