namespace NodeGroups.Transport;

/// <summary>A <see cref="SendLane"/> and the senders that wait for room in it, which are served in their order. The owner's
/// lock guards it.</summary>
/// <param name="limit">The number of bytes that may wait.</param>
internal sealed class BlockingLane(int limit)
{
    private readonly SendLane _frames = new(limit);
    private readonly SendWaiters _waiters = new();

    /// <inheritdoc cref="SendLane.Bytes"/>
    public long Bytes => _frames.Bytes;

    /// <summary>Returns whether a frame fits, and no other sender waits.</summary>
    public bool HasRoom(int bytes) => _waiters.IsEmpty && _frames.HasRoom(bytes);

    /// <summary>Copies a frame if there is room.</summary>
    public bool TryAdd(ReadOnlySpan<byte> frame) => _waiters.IsEmpty && _frames.TryAdd(frame);

    /// <summary>Keeps a frame until there is room.</summary>
    /// <returns>False if there is room already.</returns>
    public bool TryWait(SendWaiter waiter)
    {
        if (HasRoom(waiter.Frame.Length))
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

    /// <summary>Drops the frames, and lets their senders continue.</summary>
    /// <param name="counters">Counts them.</param>
    /// <param name="reason">The reason to count.</param>
    /// <param name="onlyWaiting">True to drop only frames whose senders wait.</param>
    public void Drop(TransportCounters counters, TransportDropReason reason, bool onlyWaiting)
    {
        // Counted first: a sender that continues finds its frame counted.
        counters.Dropped(reason, (onlyWaiting ? 0 : _frames.Clear()) + _waiters.CountWaiting());
        _waiters.Release();
    }
}
