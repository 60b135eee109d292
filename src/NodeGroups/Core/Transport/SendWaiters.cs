namespace NodeGroups.Transport;

/// <summary>The senders that wait for room in a lane, in their order. The owner's lock guards it.</summary>
internal sealed class SendWaiters
{
    private const int FewWaiters = 16;
    private readonly Queue<SendWaiter> _waiters = new(0);
    private int _sweepAt = FewWaiters;

    public bool IsEmpty => _waiters.Count == 0;

    /// <summary>Gets the number kept, with some that were cancelled: at most twice as many as wait, and a
    /// few.</summary>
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

    /// <summary>Moves frames into the lane while it has room, in their order.</summary>
    public void Admit(SendLane lane)
    {
        while (_waiters.TryPeek(out SendWaiter? first))
        {
            byte[] frame = first.Frame;
            if (!first.Task.IsCompleted && !lane.HasRoom(frame.Length))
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

    /// <summary>Lets all senders continue without their frames.</summary>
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

    /// <summary>Removes cancelled senders: behind one that waits for long they would stay as long.</summary>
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
