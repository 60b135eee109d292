namespace NodeGroups.Transport;

/// <summary>A queue of outgoing frames (<see cref="SendLane"/>) with back-pressure: senders wait while it is full, and
/// are served in FIFO order. The owner's lock guards it.</summary>
internal sealed class BlockingLane(int limit)
{
    private readonly SendLane _frames = new(limit);
    private readonly SendWaiters _waiters = new();

    /// <inheritdoc cref="SendLane.Bytes"/>
    public long Bytes => _frames.Bytes;

    /// <summary>Returns whether a frame fits, and no other sender waits.</summary>
    public bool HasSpace(int bytes) => _waiters.IsEmpty && _frames.HasSpace(bytes);

    /// <summary>Copies a frame if it fits and no other sender waits.</summary>
    public bool TryAdd(ReadOnlySpan<byte> frame) => _waiters.IsEmpty && _frames.TryAdd(frame);

    /// <summary>Registers a sender to wait until its frame fits.</summary>
    /// <returns>False if the frame already fits.</returns>
    public bool TryWait(SendWaiter waiter)
    {
        if (HasSpace(waiter.Frame.Length))
        {
            return false;
        }

        _waiters.Add(waiter);
        return true;
    }

    public bool TryTake(out SendChunk chunk)
    {
        bool isTaken = _frames.TryTake(out chunk);
        _waiters.Admit(_frames);
        return isTaken;
    }

    /// <summary>Moves all frames and senders to the end of another lane.</summary>
    public void MoveTo(BlockingLane other)
    {
        _frames.MoveTo(other._frames);
        _waiters.MoveTo(other._waiters);
        other._waiters.Admit(other._frames);
    }

    /// <summary>Drops and counts the frames, and releases the waiting senders.</summary>
    public void Drop(TransportCounters counters, TransportDropReason reason, bool onlyWaiting)
    {
        // Count first, so that a released sender finds its frame already counted.
        counters.Dropped(reason, (onlyWaiting ? 0 : _frames.Clear()) + _waiters.CountWaiting());
        _waiters.Release();
    }
}
