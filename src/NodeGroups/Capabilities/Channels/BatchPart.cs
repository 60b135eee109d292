using System.Buffers.Binary;

namespace NodeGroups.Channels;

/// <summary>A message in a batch, or a piece of one that spans batches.</summary>
/// <remarks>On the wire, four bytes precede it: its length times 4, plus 1 if it is first, plus 2 if it is
/// last.</remarks>
/// <param name="Bytes">Its bytes.</param>
/// <param name="IsFirst">Whether a message starts with it.</param>
/// <param name="IsLast">Whether a message ends with it.</param>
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
