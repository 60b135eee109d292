using System.Buffers.Binary;

namespace CustomTransportSample;

/// <summary>Splits a stream into frames. Each frame starts with its total length, so the transport needs no header of
/// its own.</summary>
internal static class Frames
{
    public const int LengthBytes = sizeof(uint);

    /// <summary>Reads a frame into a new array, which the node may keep.</summary>
    /// <returns>Null if the stream has ended between two frames.</returns>
    public static async ValueTask<byte[]?> ReadAsync(Stream stream, int limit, CancellationToken cancellationToken)
    {
        byte[] prefix = new byte[LengthBytes];
        int read = await stream.ReadAsync(prefix, cancellationToken);
        if (read == 0)
        {
            return null;
        }

        await stream.ReadExactlyAsync(prefix.AsMemory(read), cancellationToken);
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(prefix);
        if (length < LengthBytes || length > limit)
        {
            throw new InvalidDataException($"It announced {length} bytes, but {LengthBytes} to {limit} are allowed.");
        }

        byte[] frame = new byte[length];
        prefix.CopyTo(frame, 0);
        await stream.ReadExactlyAsync(frame.AsMemory(LengthBytes), cancellationToken);
        return frame;
    }
}
