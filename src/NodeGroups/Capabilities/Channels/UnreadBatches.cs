using NodeGroups.Runtime;

namespace NodeGroups.Channels;

/// <summary>The streamed batches of one sender that wait for the application's receiver, in pooled arrays. Not
/// thread-safe.</summary>
/// <param name="shares">Limits the memory of all senders and channels together.</param>
internal sealed class UnreadBatches(EqualShares shares)
{
    private readonly Queue<ArraySegment<byte>> _batches = new(0);
    private long _bytes;

    public int Count => _batches.Count;

    /// <summary>Copies a batch, unless it exceeds the sender's window or its share. One batch always fits, so that
    /// blocked receivers cannot stop another one.</summary>
    public bool TryAdd(ReadOnlySpan<byte> batch)
    {
        if (Count >= ChannelLimits.StreamedBatches || (Count > 0 && _bytes + batch.Length > shares.FindLimit(_bytes)))
        {
            return false;
        }

        byte[] array = BufferPool.Shared.Rent(batch.Length);
        batch.CopyTo(array);
        _batches.Enqueue(new ArraySegment<byte>(array, 0, batch.Length));
        Resize(_bytes + array.Length);
        return true;
    }

    /// <summary>Removes the oldest batch, whose array the caller returns to the pool.</summary>
    public bool TryTake(out ArraySegment<byte> batch)
    {
        bool isTaken = _batches.TryDequeue(out batch);
        Resize(_bytes - (batch.Array?.Length ?? 0));
        return isTaken;
    }

    public void Clear()
    {
        while (TryTake(out ArraySegment<byte> batch))
        {
            BufferPool.Shared.Return(batch.Array!);
        }
    }

    private void Resize(long bytes)
    {
        if (bytes != _bytes)
        {
            shares.Resize(_bytes, bytes);
            _bytes = bytes;
        }
    }
}
