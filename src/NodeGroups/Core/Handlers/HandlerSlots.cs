namespace NodeGroups.Runtime;

/// <summary>Limits how many handler invocations run concurrently, and queues the rest until a slot is free. The owner
/// must synchronize access.</summary>
/// <remarks>
/// A plain limit could deadlock: handlers that await calls of their own could fill all slots, while those calls need
/// slots here or on other nodes. So <see cref="CallOrigin"/> flags the calls that handlers make as <em>nested</em>. All
/// other calls are <em>ordinary</em>.
/// <list type="bullet">
/// <item>An ordinary invocation keeps its slot until it ends, so the slots bound their number. While it awaits a call,
/// it lends the slot to nested invocations.</item>
/// <item>A nested invocation frees its slot while it awaits a call. So only the caller's timeout and the limit of calls
/// to one peer bound the number of nested invocations.</item>
/// </list>
/// A handler may also wait for something that another handler provides, so one handler must not starve the others. A
/// few reserve slots beyond the limit prevent that; see <see cref="HasSlotFor"/>.
/// </remarks>
/// <param name="limit">The number of slots, without the reserves.</param>
/// <param name="queueLimit">How many ordinary invocations may wait. As many nested invocations may wait in
/// addition.</param>
/// <param name="budget">The total bytes of waiting arguments at which the largest queues refuse calls; null for no
/// limit.</param>
internal sealed class HandlerSlots(int limit, int queueLimit, long? budget = null)
{
    private readonly int _reserve = limit / 8;
    private readonly List<HandlerQueue> _waitingQueues = [];
    private int _ordinaryWaiting;
    private int _nestedWaiting;
    private int _ordinaryRunning;
    private int _ordinaryInCalls;
    private int _nestedActive;
    private long _arrivals;
    private long _waitingBytes;
    private long _waitingHeaderBytes;

    public int Waiting => _ordinaryWaiting + _nestedWaiting;

    private int Active => _ordinaryRunning - _ordinaryInCalls + _nestedActive;

    /// <summary>Gives an invocation a slot, or queues it.</summary>
    /// <returns>False if too many wait.</returns>
    public bool TryAdd(Invocation invocation, out bool runs)
    {
        HandlerQueue handlerQueue = invocation.Queue;
        runs = handlerQueue.Waiting.Count == 0 && HasSlotFor(handlerQueue);
        if (runs)
        {
            Start(invocation);
            return true;
        }

        ref int waiting = ref CountWaiting(handlerQueue);
        if (waiting >= queueLimit || IsOverBudget(handlerQueue))
        {
            return false;
        }

        waiting++;
        Charge(handlerQueue, invocation.PayloadBytes);
        if (_waitingHeaderBytes + invocation.HeaderBytes > budget)
        {
            // Headers have a budget of their own, because baggage must never make a call fail.
            invocation.OmitHeaders();
        }

        _waitingHeaderBytes += invocation.HeaderBytes;
        invocation.Arrival = _arrivals++;
        handlerQueue.Waiting.AddLast(invocation.QueueNode ??= new LinkedListNode<Invocation>(invocation));
        if (handlerQueue.Waiting.Count == 1)
        {
            _waitingQueues.Add(handlerQueue);
        }

        return true;
    }

    /// <summary>Removes a waiting invocation.</summary>
    /// <returns>False if it does not wait.</returns>
    public bool Remove(Invocation invocation)
    {
        if (invocation.QueueNode is not { List: { } queue } node)
        {
            return false;
        }

        queue.Remove(node);
        Charge(invocation.Queue, -invocation.PayloadBytes);
        _waitingHeaderBytes -= invocation.HeaderBytes;
        CountWaiting(invocation.Queue)--;
        if (queue.Count == 0)
        {
            _waitingQueues.Remove(invocation.Queue);
        }

        return true;
    }

    /// <summary>Dequeues the oldest invocation that can get a slot, and gives it the slot.</summary>
    public Invocation? TakeNext()
    {
        Invocation? next = null;
        foreach (HandlerQueue handlerQueue in _waitingQueues)
        {
            Invocation first = handlerQueue.Waiting.First!.Value;
            if ((next is null || first.Arrival < next.Arrival) && HasSlotFor(handlerQueue))
            {
                next = first;
            }
        }

        if (next is not null)
        {
            Remove(next);
            Start(next);
        }

        return next;
    }

    public void Clear()
    {
        _waitingQueues.ForEach(static handlerQueue => handlerQueue.Waiting.Clear());
        _waitingQueues.Clear();
        _ordinaryWaiting = 0;
        _nestedWaiting = 0;
    }

    /// <summary>Frees the slot of an invocation that has ended.</summary>
    public void End(Invocation invocation)
    {
        if (invocation.OpenCalls > 0)
        {
            // The handler did not wait for its calls.
            Resume(invocation);
        }

        invocation.HasSlot = false;
        Count(invocation, -1);
    }

    public void OnCallStarted(Invocation invocation)
    {
        if (invocation.OpenCalls++ > 0 || !invocation.HasSlot)
        {
            return;
        }

        if (invocation.IsNested)
        {
            Count(invocation, -1);
        }
        else
        {
            _ordinaryInCalls++;
        }
    }

    /// <summary>Returns a handler's slot after its last call ends. The handler continues at once, even if another
    /// handler is using the slot.</summary>
    public void OnCallEnded(Invocation invocation)
    {
        if (--invocation.OpenCalls == 0 && invocation.HasSlot)
        {
            Resume(invocation);
        }
    }

    /// <summary>Returns whether the waiting arguments fill the budget, and this queue has at least its equal
    /// share.</summary>
    public bool IsOverBudget(HandlerQueue handlerQueue) =>
        _waitingBytes >= budget && handlerQueue.WaitingBytes * _waitingQueues.Count >= budget;

    private void Charge(HandlerQueue handlerQueue, int bytes)
    {
        handlerQueue.WaitingBytes += bytes;
        _waitingBytes += bytes;
    }

    /// <summary>Returns whether a queue may start another invocation.</summary>
    /// <remarks>A reserve is an eighth of the limit, such as 8 of 64. A queue with fewer than 8 running invocations may
    /// exceed the limit by one reserve (72), or by two if it is nested (80). As a third reserve, 8 nested invocations
    /// may always run, however many slots are in use.</remarks>
    private bool HasSlotFor(HandlerQueue handlerQueue)
    {
        bool hasFew = handlerQueue.Running < _reserve;
        if (handlerQueue.IsNested)
        {
            return Active < (hasFew ? limit + (2 * _reserve) : limit) || _nestedActive < _reserve;
        }

        int slots = hasFew ? limit + _reserve : limit;
        return _ordinaryRunning < slots && Active < slots;
    }

    private ref int CountWaiting(HandlerQueue handlerQueue) =>
        ref handlerQueue.IsNested ? ref _nestedWaiting : ref _ordinaryWaiting;

    private void Start(Invocation invocation)
    {
        invocation.HasSlot = true;
        Count(invocation, 1);
    }

    private void Resume(Invocation invocation)
    {
        if (invocation.IsNested)
        {
            Count(invocation, 1);
        }
        else
        {
            _ordinaryInCalls--;
        }
    }

    private void Count(Invocation invocation, int change)
    {
        invocation.Queue.Running += change;
        if (invocation.IsNested)
        {
            _nestedActive += change;
        }
        else
        {
            _ordinaryRunning += change;
        }
    }
}
