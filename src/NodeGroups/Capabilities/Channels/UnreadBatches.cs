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

    /// <summary>Moves the oldest batches to an empty list, as many as a full batch has space for. The caller returns
    /// their arrays to the pool.</summary>
    /// <remarks>A receiver that falls behind then flushes once for many messages, and catches up.</remarks>
    public void TakeInto(List<ArraySegment<byte>> taken)
    {
        int space = ChannelLimits.BatchBytes;
        while (_batches.TryPeek(out ArraySegment<byte> batch) && batch.Count <= space)
        {
            taken.Add(_batches.Dequeue());
            space -= batch.Count;
            Resize(_bytes - batch.Array!.Length);
        }
    }

    public void Clear()
    {
        while (_batches.TryDequeue(out ArraySegment<byte> batch))
        {
            BufferPool.Shared.Return(batch.Array!);
        }

        Resize(0);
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
