using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>Whole frames in one pooled array. Its receiver returns it once.</summary>
internal readonly record struct SendChunk(byte[] Buffer, int Length, int Frames)
{
    public ReadOnlyMemory<byte> Memory => Buffer.AsMemory(0, Length);

    public void Return() => BufferPool.Shared.Return(Buffer);
}
