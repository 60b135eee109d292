using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>Outgoing frames in one pooled array. Whoever takes the chunk from its queue must return it exactly
/// once.</summary>
internal readonly record struct SendChunk(byte[] Buffer, int Length, int Frames)
{
    public ReadOnlyMemory<byte> Memory => Buffer.AsMemory(0, Length);

    public void Return() => BufferPool.Shared.Return(Buffer);
}
