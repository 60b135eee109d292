using System.Runtime.InteropServices;

namespace NodeGroups;

/// <summary>A reusable buffer for one small payload at a time, which saves an allocation per call.</summary>
internal sealed class PayloadBuffer
{
    /// <summary>The largest payload that fits. Thousands of these objects may exist.</summary>
    private const int Limit = 1024;

    private byte[] _bytes = [];

    /// <summary>Copies a payload into this buffer, or into a new array if the payload is large.</summary>
    public ReadOnlyMemory<byte> Copy(ReadOnlySpan<byte> payload)
    {
        if (payload.Length > Limit)
        {
            return payload.ToArray();
        }

        if (_bytes.Length < payload.Length)
        {
            _bytes = new byte[payload.Length];
        }

        payload.CopyTo(_bytes);
        return _bytes.AsMemory(0, payload.Length);
    }

    /// <summary>Returns a payload that the caller may keep. A payload in this buffer is copied.</summary>
    public ReadOnlyMemory<byte> Detach(ReadOnlyMemory<byte> payload) =>
        MemoryMarshal.TryGetArray(payload, out ArraySegment<byte> part) && part.Array == _bytes
            ? payload.ToArray()
            : payload;
}
