using NodeGroups.Runtime;

namespace NodeGroups.Channels;

/// <summary>Collects the parts of a channel message that spans several batches. Not thread-safe.</summary>
internal sealed class PartialMessage
{
    private byte[] _buffer = [];

    public int Length { get; private set; }

    /// <summary>Gets the parts so far, which are valid until <see cref="Release"/>.</summary>
    public ReadOnlyMemory<byte> Bytes => _buffer.AsMemory(0, Length);

    public void Append(ReadOnlySpan<byte> part)
    {
        if (Length + part.Length > _buffer.Length)
        {
            int size = Math.Max(Length + part.Length, 2 * Math.Max(_buffer.Length, part.Length));
            byte[] larger = size <= BufferPool.LargestPayload
                ? BufferPool.Shared.Rent(size)
                : GC.AllocateUninitializedArray<byte>(size);
            Bytes.CopyTo(larger);
            Release();
            _buffer = larger;
        }

        part.CopyTo(_buffer.AsSpan(Length));
        Length += part.Length;
    }

    public void Release()
    {
        if (_buffer.Length is > 0 and <= BufferPool.LargestPayload)
        {
            BufferPool.Shared.Return(_buffer);
        }

        _buffer = [];
    }
}
