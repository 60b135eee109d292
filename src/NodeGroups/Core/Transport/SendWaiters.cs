namespace NodeGroups.Transport;

/// <summary>A FIFO queue of the senders that wait for space in a full queue of outgoing frames
/// (<see cref="SendLane"/>). The owner's lock guards it.</summary>
internal sealed class SendWaiters
{
    private const int FewWaiters = 16;
    private readonly Queue<SendWaiter> _waiters = new(0);
    private int _sweepAt = FewWaiters;

    public bool IsEmpty => _waiters.Count == 0;

    /// <summary>Gets the number of entries, including cancelled senders. It stays within about twice the number of
    /// waiting senders.</summary>
    public int Count => _waiters.Count;

    public int CountWaiting() => _waiters.Count(static waiter => !waiter.Task.IsCompleted);

    public void Add(SendWaiter waiter)
    {
        if (_waiters.Count >= _sweepAt)
        {
            Sweep();
        }

        _waiters.Enqueue(waiter);
    }

    /// <summary>Moves the frames of waiting senders into the lane, in order, while they fit.</summary>
    public void Admit(SendLane lane)
    {
        while (_waiters.TryPeek(out SendWaiter? first))
        {
            byte[] frame = first.Frame;
            if (!first.Task.IsCompleted && !lane.HasSpace(frame.Length))
            {
                return;
            }

            _waiters.Dequeue();
            if (first.TrySetResult())
            {
                lane.TryAdd(frame);
            }
        }
    }

    /// <summary>Releases all senders and discards their frames.</summary>
    public void Release()
    {
        while (_waiters.TryDequeue(out SendWaiter? waiter))
        {
            waiter.TrySetResult();
        }
    }

    public void MoveTo(SendWaiters other)
    {
        while (_waiters.TryDequeue(out SendWaiter? waiter))
        {
            other.Add(waiter);
        }
    }

    /// <summary>Removes cancelled senders, which would otherwise pile up behind a sender that waits for long.</summary>
    private void Sweep()
    {
        for (int left = _waiters.Count; left > 0; left--)
        {
            SendWaiter waiter = _waiters.Dequeue();
            if (!waiter.Task.IsCompleted)
            {
                _waiters.Enqueue(waiter);
            }
        }

        _sweepAt = Math.Max(FewWaiters, 2 * _waiters.Count);
    }
}
