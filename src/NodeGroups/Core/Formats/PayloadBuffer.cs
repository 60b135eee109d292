using System.Runtime.InteropServices;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>A reusable buffer for one payload at a time, which saves an allocation per call.</summary>
internal sealed class PayloadBuffer
{
    /// <summary>The largest payload that needs no pooled array. Thousands of these objects may exist.</summary>
    private const int OwnLimit = 1024;

    private byte[] _own = [];
    private byte[]? _rented;

    /// <summary>Returns memory for a payload, which replaces the previous payload.</summary>
    public Memory<byte> Reserve(int length)
    {
        Release();
        if (length > BufferPool.LargestPayload)
        {
            return new byte[length];
        }

        if (length > OwnLimit)
        {
            return (_rented = BufferPool.Shared.Rent(length)).AsMemory(0, length);
        }

        if (_own.Length < length)
        {
            _own = new byte[length];
        }

        return _own.AsMemory(0, length);
    }

    public ReadOnlyMemory<byte> Copy(ReadOnlySpan<byte> payload)
    {
        Memory<byte> copy = Reserve(payload.Length);
        payload.CopyTo(copy.Span);
        return copy;
    }

    /// <summary>Returns a payload that the caller may keep. A payload in this buffer is copied.</summary>
    public ReadOnlyMemory<byte> Detach(ReadOnlyMemory<byte> payload) =>
        MemoryMarshal.TryGetArray(payload, out ArraySegment<byte> part) && (part.Array == _own || part.Array == _rented)
            ? payload.ToArray()
            : payload;

    /// <summary>Returns a large payload's array to the pool, once the payload is in a frame.</summary>
    public void Release()
    {
        if (_rented is { } array)
        {
            _rented = null;
            BufferPool.Shared.Return(array);
        }
    }
}
