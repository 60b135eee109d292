using System.Buffers.Binary;

namespace NodeGroups.Channels;

/// <summary>A channel message inside a batch, or a fragment of a message that spans several batches.</summary>
/// <remarks>On the wire, a four-byte header holds the length times 4, plus 1 for a first part, plus 2 for a last
/// part.</remarks>
internal readonly record struct BatchPart(ReadOnlyMemory<byte> Bytes, bool IsFirst, bool IsLast)
{
    public const int HeaderBytes = sizeof(uint);

    /// <summary>Takes the next part off a batch.</summary>
    /// <returns>False at the end, or where the batch is damaged.</returns>
    public static bool TryTake(ref ReadOnlyMemory<byte> batch, out BatchPart part)
    {
        if (!BinaryPrimitives.TryReadUInt32LittleEndian(batch.Span, out uint header)
            || header >> 2 > batch.Length - HeaderBytes)
        {
            part = default;
            return false;
        }

        part = new BatchPart(batch.Slice(HeaderBytes, (int)(header >> 2)), (header & 1) != 0, (header & 2) != 0);
        batch = batch[(HeaderBytes + part.Bytes.Length)..];
        return true;
    }

    public static bool AreValid(ReadOnlyMemory<byte> batch)
    {
        while (!batch.IsEmpty)
        {
            if (!TryTake(ref batch, out _))
            {
                return false;
            }
        }

        return true;
    }

    /// <returns>The number of bytes written.</returns>
    public int WriteTo(Span<byte> destination)
    {
        uint header = ((uint)Bytes.Length << 2) | (IsFirst ? 1u : 0) | (IsLast ? 2u : 0);
        BinaryPrimitives.WriteUInt32LittleEndian(destination, header);
        Bytes.Span.CopyTo(destination[HeaderBytes..]);
        return HeaderBytes + Bytes.Length;
    }
}
