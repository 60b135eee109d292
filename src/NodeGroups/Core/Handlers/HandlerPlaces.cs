namespace NodeGroups.Runtime;

/// <summary>Decides which invocations run and which wait for a place. Guarded by its user.</summary>
/// <remarks>
/// A handler that waits for a call of its own must not block the handlers that this call needs, here or on other nodes.
/// So <see cref="CallOrigin"/> marks nested calls, which handlers make:
/// <list type="bullet">
/// <item>An ordinary invocation keeps its place until it ends, so there are never more of them than places.</item>
/// <item>A nested invocation uses the place of a handler that only waits for its calls, and frees its own while it
/// waits itself. The caller's time-out and the limit of calls to one peer bound their number.</item>
/// </list>
/// Invocations of one handler may wait for something that another handler provides, and must not block that either. So
/// there is an eighth more places for handlers that have few, and another eighth for nested calls to such handlers.
/// </remarks>
/// <param name="limit">The number of places.</param>
/// <param name="queueLimit">How many invocations of each kind may wait.</param>
/// <param name="budget">The size of the waiting arguments from which the handlers with most of them get no more; null for none.</param>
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

    /// <summary>Gives an invocation a place, or adds it to the queue.</summary>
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

    /// <summary>Removes the invocation that has waited longest among those that can have a place now, and gives it
    /// one.</summary>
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

    /// <summary>Frees the place of an invocation that has ended.</summary>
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

    /// <summary>Gives a handler its place again after its last call. It continues at once, whichever handler has used
    /// the place meanwhile.</summary>
    public void OnCallEnded(Invocation invocation)
    {
        if (--invocation.OpenCalls == 0 && invocation.HasPlace)
        {
            Resume(invocation);
        }
    }

    /// <summary>Returns whether the waiting arguments fill the budget, and a line has its part of that.</summary>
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
