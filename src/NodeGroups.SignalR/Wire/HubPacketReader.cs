using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR;

/// <summary>
/// Reads the packets that <see cref="HubPacketWriter"/> has written on another SignalR server. It ignores trailing
/// bytes, so that later versions can add fields.
/// </summary>
internal ref struct HubPacketReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;

    /// <summary>Whether a field could not be read. From then on, all fields are empty.</summary>
    private bool _isDamaged;

    private delegate T ReadItem<T>(ref HubPacketReader reader);

    /// <returns>
    /// The packet, which shares no memory with the bytes; null if it is damaged or of an unknown kind.
    /// </returns>
    public static HubPacket? Read(ReadOnlySpan<byte> bytes)
    {
        HubPacketReader reader = new(bytes);
        HubPacket? packet = reader.ReadPacket();
        return reader._isDamaged ? null : packet;
    }

    private HubPacket? ReadPacket() => (HubPacketKind)ReadNumber(byte.MaxValue) switch
    {
        HubPacketKind.Delivery => new Delivery(
            ReadNumber(),
            ReadList(static (ref reader) => reader.ReadKey()),
            ReadList(static (ref reader) => reader.ReadText()),
            ReadPayloads()),
        HubPacketKind.Mute => new Mute(ReadKey(), ReadNumber()),
        HubPacketKind.Answer => new Answer(ReadNumber(), ReadBoolean())
        {
            Error = ReadText() is { Length: > 0 } error ? error : null,
            Payloads = ReadPayloads(),
            Connections = ReadList(static (ref reader) => (reader.ReadText(), reader.ReadText())),
        },
        HubPacketKind.Cancellation => new Cancellation(ReadText()),
        HubPacketKind.GapNotice => new GapNotice(),
        HubPacketKind.Unmute => new Request(ReadNumber(), new Unmute(ReadKey())),
        HubPacketKind.GroupChange => new Request(ReadNumber(), new GroupChange(ReadText(), ReadText(), ReadBoolean())),
        HubPacketKind.ClientCall => new Request(ReadNumber(), new ClientCall(ReadText(), ReadText(), ReadPayloads())),
        HubPacketKind.PresenceQuery => new Request(ReadNumber(), new PresenceQuery(ReadKey())),
        _ => null,
    };

    private SerializedMessage[] ReadPayloads() =>
        ReadList(static (ref reader) => new SerializedMessage(reader.ReadText(), reader.ReadBytes()));

    private RouteKey ReadKey() => new((RouteKind)ReadNumber((long)RouteKind.User), ReadText());

    private bool ReadBoolean() => ReadNumber(1) == 1;

    private T[] ReadList<T>(ReadItem<T> read)
    {
        int count = ReadLength();
        T[] items = count == 0 ? [] : new T[count];
        for (int i = 0; i < count && !_isDamaged; i++)
        {
            items[i] = read(ref this);
        }

        return items;
    }

    private byte[] ReadBytes()
    {
        int length = ReadLength();
        byte[] read = _rest[..length].ToArray();
        _rest = _rest[length..];
        return read;
    }

    private string ReadText()
    {
        int length = ReadLength();
        Span<char> text = length <= 256 ? stackalloc char[length] : new char[length];
        for (int i = 0; i < length; i++)
        {
            text[i] = (char)ReadNumber(char.MaxValue);
        }

        return new string(text);
    }

    /// <summary>
    /// Reads a count of items. Each item needs at least one byte, so the remaining bytes limit the count.
    /// </summary>
    private int ReadLength() => (int)Check(ReadNumber(), limit: _rest.Length);

    private long ReadNumber(long limit = long.MaxValue)
    {
        long number = 0;
        for (int shift = 0; shift < 63 && _rest is [byte next, .. var rest]; shift += 7)
        {
            _rest = rest;
            number |= (long)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return Check(number, limit);
            }
        }

        return Fail();
    }

    private long Check(long number, long limit) => number <= limit ? number : Fail();

    private long Fail()
    {
        _isDamaged = true;
        _rest = default;
        return 0;
    }
}
