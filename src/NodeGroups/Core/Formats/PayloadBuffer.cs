using System.Runtime.InteropServices;

namespace NodeGroups;

/// <summary>Room for one small payload at a time, so that it needs no array of its own.</summary>
internal sealed class PayloadBuffer
{
    /// <summary>The largest payload that fits. Thousands of these objects may exist.</summary>
    private const int Limit = 1024;

    private byte[] _bytes = [];

    /// <summary>Copies a payload, here or to a new array if it is large.</summary>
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

    /// <summary>Returns a payload for code that may keep it: a copy if it is here.</summary>
    public ReadOnlyMemory<byte> Detach(ReadOnlyMemory<byte> payload) =>
        MemoryMarshal.TryGetArray(payload, out ArraySegment<byte> part) && part.Array == _bytes
            ? payload.ToArray()
            : payload;
}
