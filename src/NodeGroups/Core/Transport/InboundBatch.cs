using System.Buffers.Binary;
using System.Runtime.InteropServices;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>Frames of one peer in sequence, or one signal about it.</summary>
/// <param name="From">The peer.</param>
/// <param name="Frames">The frames, one after the other.</param>
/// <param name="Count">Their number.</param>
/// <param name="Signal">The signal, if there are no frames.</param>
/// <param name="Problem">The reason for the signal.</param>
/// <param name="IsPooled">Whether the frames are in an array of the pool. Who keeps no part of them calls
/// <see cref="Return"/>; otherwise the array is collected like any other.</param>
internal readonly record struct InboundBatch(
    Peer From,
    ReadOnlyMemory<byte> Frames,
    int Count,
    PeerSignal Signal,
    string Problem = "",
    bool IsPooled = false)
{
    /// <summary>Removes the first frame.</summary>
    public static ReadOnlyMemory<byte> Cut(ref ReadOnlyMemory<byte> frames)
    {
        int length = (int)BinaryPrimitives.ReadUInt32LittleEndian(frames.Span);
        ReadOnlyMemory<byte> first = frames[..length];
        frames = frames[length..];
        return first;
    }

    /// <summary>Gives a pooled array back.</summary>
    public void Return()
    {
        if (IsPooled && MemoryMarshal.TryGetArray(Frames, out ArraySegment<byte> frames))
        {
            BufferPool.Shared.Return(frames.Array!);
        }
    }
}
