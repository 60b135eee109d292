using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>A size-limited FIFO queue of outgoing frames, which is one lane of a peer's <see cref="SendQueue"/>. Frames
/// are copied into pooled arrays (chunks). Chunks grow during a burst, and an idle lane holds none.</summary>
/// <param name="limit">The number of bytes that may wait. An empty lane also takes a larger frame.</param>
internal sealed class SendLane(int limit)
{
    public const int LargestChunkBytes = 65_536;
    private const int FirstChunkBytes = 1024;
    private readonly Queue<SendChunk> _full = new(0);
    private SendChunk _tail;

    /// <summary>The number of bytes that are usually queued when the writer takes a chunk. A chunk of that size sends
    /// them in one write.</summary>
    private long _usualBytes;

    /// <summary>Gets the number of bytes that wait.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns whether a frame fits. An empty lane takes any frame.</summary>
    public bool HasSpace(int bytes) => Bytes == 0 || Bytes + bytes <= limit;

    /// <summary>Copies a frame unless the lane is full.</summary>
    public bool TryAdd(ReadOnlySpan<byte> frame)
    {
        if (!HasSpace(frame.Length))
        {
            return false;
        }

        if (_tail.Buffer is null || _tail.Buffer.Length - _tail.Length < frame.Length)
        {
            // Start small: a large chunk for each of a thousand peers would exhaust the shared pool.
            int size = (int)Math.Clamp(Math.Max(4 * Bytes, 2 * _usualBytes), FirstChunkBytes, LargestChunkBytes);
            PushTail();
            _tail = new SendChunk(BufferPool.Shared.Rent(Math.Max(size, frame.Length)), 0, 0);
        }

        frame.CopyTo(_tail.Buffer.AsSpan(_tail.Length));
        _tail = _tail with { Length = _tail.Length + frame.Length, Frames = _tail.Frames + 1 };
        Bytes += frame.Length;
        return true;
    }

    public bool TryTake(out SendChunk chunk)
    {
        _usualBytes = Math.Max(Bytes, _usualBytes - (_usualBytes / 8));
        if (!_full.TryDequeue(out chunk))
        {
            chunk = _tail;
            _tail = default;
        }

        Bytes -= chunk.Length;
        if (Bytes == 0 && _full.Capacity > 16)
        {
            _full.TrimExcess(0);
        }

        return chunk.Buffer is not null;
    }

    /// <summary>Moves all frames to the end of another lane, whatever its limit.</summary>
    public void MoveTo(SendLane other)
    {
        while (TryTake(out SendChunk chunk))
        {
            other.PushTail();
            other._full.Enqueue(chunk);
            other.Bytes += chunk.Length;
        }
    }

    /// <summary>Removes all frames.</summary>
    /// <returns>The number of frames.</returns>
    public int Clear()
    {
        int frames = 0;
        while (TryTake(out SendChunk chunk))
        {
            frames += chunk.Frames;
            chunk.Return();
        }

        return frames;
    }

    private void PushTail()
    {
        if (_tail.Buffer is not null)
        {
            _full.Enqueue(_tail);
            _tail = default;
        }
    }
}
