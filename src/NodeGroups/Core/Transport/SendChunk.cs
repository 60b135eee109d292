using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>Several outgoing frames in one pooled array, unrelated to the chunks of large messages. Whoever dequeues it
/// must return it to the pool exactly once.</summary>
internal readonly record struct SendChunk(byte[] Buffer, int Length, int Frames)
{
    public ReadOnlyMemory<byte> Memory => Buffer.AsMemory(0, Length);

    public void Return() => BufferPool.Shared.Return(Buffer);
}
