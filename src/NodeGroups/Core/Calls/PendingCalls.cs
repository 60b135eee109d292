using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Tracks a node's outgoing calls that are in flight, and completes them when their outcomes arrive.
/// Thread-safe.</summary>
/// <remarks>The code that awaits a call continues on the thread pool, never on the loop.</remarks>
internal sealed class PendingCalls
{
    private readonly WaiterTable<CallWaiter> _waiters = new();
    private readonly WorkQueue<CallWaiter> _ended;

    private long _libraryCalls;

    /// <summary>Creates an empty table.</summary>
    /// <param name="platform">The node's platform.</param>
    /// <param name="guard">The guard of the node's loops.</param>
    /// <param name="flush">See <see cref="WorkQueue{T}"/>.</param>
    public PendingCalls(Platform platform, LoopGuard guard, Action flush) =>
        _ended = new WorkQueue<CallWaiter>(
            platform, guard, static waiter => waiter.End(), flush, () => _waiters.Waiting);

    /// <summary>Gets how many calls the library has made.</summary>
    public long LibraryCalls => Volatile.Read(ref _libraryCalls);

    /// <summary>Adds a call and sets its token.</summary>
    public void Add(CallWaiter waiter) => waiter.Token = _waiters.Add(waiter);

    /// <summary>Removes a call without ending it.</summary>
    /// <returns>False if it has ended.</returns>
    public bool Remove(CallWaiter waiter) => _waiters.Remove(waiter.Token) is not null;

    /// <summary>Posts the start of a call to the loop.</summary>
    public ValueTask PostAsync(CallWaiter call, INodeLoop loop, CancellationToken cancellationToken)
    {
        if (ReservedNames.Contains(call.Method))
        {
            Interlocked.Increment(ref _libraryCalls);
        }

        ReadScheduling time = _ended.ChooseScheduling(_waiters.Waiting);
        ValueTask posting = loop.PostAsync(call, time, cancellationToken);
        _ended.FlushIfBlocked(time);
        return posting;
    }

    /// <summary>Ends a call unless it has ended.</summary>
    public void End(long token, in RawReply reply)
    {
        EndLater(token, reply);
        _ended.Start();
    }

    /// <summary>Ends a call, unless it has ended, at the next <see cref="EndHeld"/>.</summary>
    public void EndLater(long token, in RawReply reply)
    {
        if (_waiters.Remove(token) is { } waiter)
        {
            waiter.Reply = reply;
            _ended.Hold(waiter);
        }
    }

    /// <inheritdoc cref="EndLater"/>
    public void EndHeld() => _ended.Start();

    public void EndAll(in RawReply reply)
    {
        foreach (CallWaiter waiter in _waiters.RemoveAll())
        {
            waiter.Reply = reply;
            _ended.Hold(waiter);
        }

        _ended.Start();
    }
}
