namespace NodeGroups.Runtime;

/// <summary>Limits how many handler invocations run concurrently, and queues the rest until a slot is free. The owner
/// must synchronize access.</summary>
/// <remarks>
/// A plain limit could deadlock: handlers that await calls of their own could fill all slots, while those calls need
/// slots here or on other nodes. So <see cref="CallOrigin"/> flags the calls that handlers make as <em>nested</em>.
/// <list type="bullet">
/// <item>An ordinary invocation keeps its slot until it ends, so the slots bound their number.</item>
/// <item>A nested invocation borrows the slot of a handler that awaits a call, and frees its slot while it awaits a
/// call itself. The caller's timeout and the limit of calls to one peer bound their number.</item>
/// </list>
/// A handler may also wait for something that another handler provides, so one handler must not starve the others. With
/// a limit of 64, a handler with fewer than 8 running invocations may use 72 slots, and 80 for nested calls.
/// </remarks>
/// <param name="limit">The number of slots.</param>
/// <param name="queueLimit">How many invocations of each kind may wait.</param>
/// <param name="budget">The total size of waiting arguments at which the largest queues refuse calls; null for no
/// limit.</param>
internal sealed class HandlerPlaces(int limit, int queueLimit, long? budget = null)
{
    private readonly int _few = limit / 8;
    private readonly List<HandlerLine> _waitingLines = [];
    private int _ordinaryWaiting;
    private int _nestedWaiting;
    private int _ordinaryRunning;
    private int _ordinaryInCalls;
    private int _nestedActive;
    private long _arrivals;
    private long _waitingBytes;

    public int Waiting => _ordinaryWaiting + _nestedWaiting;

    private int Active => _ordinaryRunning - _ordinaryInCalls + _nestedActive;

    /// <summary>Gives an invocation a slot, or queues it.</summary>
    /// <returns>False if too many wait.</returns>
    public bool TryAdd(Invocation invocation, out bool runs)
    {
        HandlerLine line = invocation.Line;
        runs = line.Waiting.Count == 0 && HasPlaceFor(line);
        if (runs)
        {
            Start(invocation);
            return true;
        }

        ref int waiting = ref CountWaiting(line);
        if (waiting >= queueLimit || IsOverBudget(line))
        {
            return false;
        }

        waiting++;
        Charge(line, invocation.PayloadBytes);
        invocation.Arrival = _arrivals++;
        line.Waiting.AddLast(invocation.Waiting ??= new LinkedListNode<Invocation>(invocation));
        if (line.Waiting.Count == 1)
        {
            _waitingLines.Add(line);
        }

        return true;
    }

    /// <summary>Removes a waiting invocation.</summary>
    /// <returns>False if it does not wait.</returns>
    public bool Remove(Invocation invocation)
    {
        if (invocation.Waiting is not { List: { } queue } node)
        {
            return false;
        }

        queue.Remove(node);
        Charge(invocation.Line, -invocation.PayloadBytes);
        CountWaiting(invocation.Line)--;
        if (queue.Count == 0)
        {
            _waitingLines.Remove(invocation.Line);
        }

        return true;
    }

    /// <summary>Dequeues the oldest invocation that can get a slot, and gives it the slot.</summary>
    public Invocation? TakeNext()
    {
        Invocation? next = null;
        foreach (HandlerLine line in _waitingLines)
        {
            Invocation first = line.Waiting.First!.Value;
            if ((next is null || first.Arrival < next.Arrival) && HasPlaceFor(line))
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
        _waitingLines.ForEach(static line => line.Waiting.Clear());
        _waitingLines.Clear();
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

        invocation.HasPlace = false;
        Count(invocation, -1);
    }

    public void OnCallStarted(Invocation invocation)
    {
        if (invocation.OpenCalls++ > 0 || !invocation.HasPlace)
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
        if (--invocation.OpenCalls == 0 && invocation.HasPlace)
        {
            Resume(invocation);
        }
    }

    /// <summary>Returns whether the waiting arguments fill the budget, and this queue has at least its equal
    /// share.</summary>
    public bool IsOverBudget(HandlerLine line) =>
        _waitingBytes >= budget && line.WaitingBytes * _waitingLines.Count >= budget;

    private void Charge(HandlerLine line, int bytes)
    {
        line.WaitingBytes += bytes;
        _waitingBytes += bytes;
    }

    private bool HasPlaceFor(HandlerLine line)
    {
        bool hasFew = line.Running < _few;
        if (line.IsNested)
        {
            return Active < (hasFew ? limit + (2 * _few) : limit) || _nestedActive < _few;
        }

        int places = hasFew ? limit + _few : limit;
        return _ordinaryRunning < places && Active < places;
    }

    private ref int CountWaiting(HandlerLine line) => ref line.IsNested ? ref _nestedWaiting : ref _ordinaryWaiting;

    private void Start(Invocation invocation)
    {
        invocation.HasPlace = true;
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
        invocation.Line.Running += change;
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
