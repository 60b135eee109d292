using System.Buffers.Binary;
using System.Text;

namespace NodeGroups.Transport;

/// <summary>Reads the fields of a handshake body. Checks each length before use.</summary>
internal ref struct HandshakeBodyReader(ReadOnlySpan<byte> body)
{
    private ReadOnlySpan<byte> _rest = body;

    public bool TryBytes(int count, out ReadOnlySpan<byte> bytes)
    {
        if (_rest.Length < count)
        {
            bytes = default;
            return false;
        }

        bytes = _rest[..count];
        _rest = _rest[count..];
        return true;
    }

    public bool TryUInt16(out int value)
    {
        bool read = TryBytes(2, out ReadOnlySpan<byte> bytes);
        value = read ? BinaryPrimitives.ReadUInt16LittleEndian(bytes) : 0;
        return read;
    }

    /// <summary>Reads ASCII text after a length byte.</summary>
    public bool TryText(out string text)
    {
        text = string.Empty;
        if (!TryBytes(1, out ReadOnlySpan<byte> length) || !TryBytes(length[0], out ReadOnlySpan<byte> bytes)
            || !Ascii.IsValid(bytes))
        {
            return false;
        }

        text = Encoding.ASCII.GetString(bytes);
        return true;
    }

    public bool TryExtension(out int id, out ReadOnlySpan<byte> bytes)
    {
        bytes = default;
        return TryUInt16(out id) && TryUInt16(out int length) && TryBytes(length, out bytes);
    }

    public readonly bool IsAtEnd => _rest.IsEmpty;
}
