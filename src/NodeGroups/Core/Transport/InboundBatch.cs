using System.Buffers.Binary;
using System.Runtime.InteropServices;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>An item of a transport's <see cref="Inbox"/>: consecutive frames from one peer, or one signal about its
/// connection.</summary>
/// <param name="From">The peer.</param>
/// <param name="Frames">The frames, one after the other.</param>
/// <param name="Count">The number of frames.</param>
/// <param name="Signal">The signal, if there are no frames.</param>
/// <param name="Problem">The reason for the signal.</param>
/// <param name="IsPooled">Whether the frames are in a pooled array. A reader that keeps no part of them calls
/// <see cref="Return"/>. Otherwise the array is garbage-collected.</param>
internal readonly record struct InboundBatch(
    Peer From,
    ReadOnlyMemory<byte> Frames,
    int Count,
    PeerSignal Signal,
    string Problem = "",
    bool IsPooled = false)
{
    /// <summary>Removes the first frame from <paramref name="frames"/> and returns it.</summary>
    public static ReadOnlyMemory<byte> TakeFirst(ref ReadOnlyMemory<byte> frames)
    {
        int length = (int)BinaryPrimitives.ReadUInt32LittleEndian(frames.Span);
        ReadOnlyMemory<byte> first = frames[..length];
        frames = frames[length..];
        return first;
    }

    public void Return()
    {
        if (IsPooled && MemoryMarshal.TryGetArray(Frames, out ArraySegment<byte> frames))
        {
            BufferPool.Shared.Return(frames.Array!);
        }
    }
}
