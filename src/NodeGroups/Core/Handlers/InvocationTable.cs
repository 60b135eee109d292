using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Tracks a node's running and waiting handler invocations, and decides which are still accepted during
/// shutdown. Thread-safe.</summary>
/// <remarks>The library's methods have a separate concurrency limit, so that the node can be administered whatever the
/// application's handlers do. These methods also stop later, because the application's handlers need channels, values
/// and caches.</remarks>
internal sealed class InvocationTable(NodeId self, NodeOptions options, long? budget)
{
    /// <summary>How many methods of the library may run at a time.</summary>
    private const int BuiltInLimit = 256;

    private readonly Lock _lock = new();
    private readonly HandlerSlots _slots = new(options.HandlerConcurrencyLimit, options.HandlerQueueLimit, budget);
    private readonly HandlerSlots _builtInSlots = new(BuiltInLimit, options.HandlerQueueLimit);
    private readonly Dictionary<(NodeId Caller, ulong CallId), Invocation> _invocations = [];
    private readonly RunningInvocations _running = new();
    private readonly RunningInvocations _runningBuiltIn = new();
    private ulong _withoutCaller;
    private bool _isClosed;

    /// <summary>The number of running invocations, including ended invocations whose reply is not posted yet.</summary>
    public int Running => _running.Count + _runningBuiltIn.Count;

    public bool RunsApplication => _running.Count > 0;

    public int Waiting
    {
        get
        {
            lock (_lock)
            {
                return _slots.Waiting + _builtInSlots.Waiting;
            }
        }
    }

    public bool IsStopping => _running.IsStopping;

    /// <summary>Gets or sets whether the node is removing its services at shutdown. Their code may call this
    /// node.</summary>
    public bool AreServicesEnding
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Adds an invocation.</summary>
    /// <param name="invocation">The invocation.</param>
    /// <param name="runs">Whether it got a slot. Otherwise it waits.</param>
    /// <returns><see cref="CallResult.Replied"/>, or the reason why it was not added.</returns>
    public CallResult Add(Invocation invocation, out bool runs)
    {
        lock (_lock)
        {
            runs = false;
            invocation.OpenCalls = 0;
            RunningInvocations running = RunningLike(invocation.IsBuiltIn);
            invocation.IsLate = running.IsStopping;
            if (_isClosed || (invocation.IsLate && !IsNeeded(invocation)))
            {
                return CallResult.Stopping;
            }

            if (!SlotsFor(invocation).TryAdd(invocation, out runs))
            {
                return CallResult.Busy;
            }

            if (!invocation.IsCall)
            {
                invocation.CallId = ++_withoutCaller;
            }

            _invocations[invocation.Key] = invocation;
            if (runs)
            {
                running.Add();
            }

            return CallResult.Replied;
        }
    }

    /// <summary>Returns whether an invocation cannot wait for lack of memory.</summary>
    public bool IsOverBudget(Invocation invocation)
    {
        lock (_lock)
        {
            return SlotsFor(invocation).IsOverBudget(invocation.Queue);
        }
    }

    /// <summary>Finds a cancelled invocation, and removes it if it still waits for a slot.</summary>
    /// <param name="key">The key of the invocation.</param>
    /// <param name="runs">Whether its handler runs. Otherwise it never will.</param>
    /// <returns>The invocation, or null if it has ended.</returns>
    public Invocation? Cancel((NodeId Caller, ulong CallId) key, out bool runs)
    {
        lock (_lock)
        {
            runs = _invocations.TryGetValue(key, out Invocation? invocation)
                && !SlotsFor(invocation).Remove(invocation);
            if (!runs)
            {
                _invocations.Remove(key);
            }

            return invocation;
        }
    }

    /// <summary>Lends out the slot of a handler that makes a call.</summary>
    /// <returns>A waiting invocation that can run now, or null. <see cref="TakeNext"/> may return more.</returns>
    public Invocation? OnCallStarted(Invocation invocation, HandlerScope run)
    {
        lock (_lock)
        {
            if (!IsRunning(invocation, run))
            {
                return null;
            }

            SlotsFor(invocation).OnCallStarted(invocation);
            return TakeNext(invocation);
        }
    }

    public void OnCallEnded(Invocation invocation, HandlerScope run)
    {
        lock (_lock)
        {
            if (IsRunning(invocation, run))
            {
                SlotsFor(invocation).OnCallEnded(invocation);
            }
        }
    }

    /// <summary>Removes an invocation that has ended, and frees its slot.</summary>
    /// <returns>A waiting invocation that can run now, or null. <see cref="TakeNext"/> may return more.</returns>
    public Invocation? End(Invocation invocation)
    {
        lock (_lock)
        {
            _invocations.Remove(invocation.Key);
            SlotsFor(invocation).End(invocation);
            return TakeNext(invocation);
        }
    }

    /// <summary>Gives a slot to the next waiting invocation of the same kind (built-in or application), and returns it,
    /// or null.</summary>
    public Invocation? TakeNext(Invocation other)
    {
        lock (_lock)
        {
            Invocation? next = SlotsFor(other).TakeNext();
            if (next is not null)
            {
                RunningLike(next.IsBuiltIn).Add();
            }

            return next;
        }
    }

    /// <summary>Records that the reply of an ended invocation has been posted.</summary>
    public void OnReplied(bool isBuiltIn)
    {
        lock (_lock)
        {
            RunningLike(isBuiltIn).Remove();
        }
    }

    /// <summary>Refuses new invocations of the application or of the library, unless running handlers may wait for
    /// them. Completes when no invocation of that kind runs.</summary>
    public Task StopAsync(bool isBuiltIn)
    {
        lock (_lock)
        {
            return RunningLike(isBuiltIn).StopAsync();
        }
    }

    /// <summary>Refuses all new invocations, and removes those that wait.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _ = _running.StopAsync();
            _isClosed = true;
            _slots.Clear();
            _builtInSlots.Clear();
        }
    }

    /// <summary>Copies the running and waiting invocations.</summary>
    public HandlerRun[] ToArray()
    {
        lock (_lock)
        {
            return [.. _invocations.Values.Select(static invocation => invocation.Run)];
        }
    }

    /// <summary>Returns whether a run is still in progress. After its end, the invocation may have been
    /// reused.</summary>
    private static bool IsRunning(Invocation invocation, HandlerScope run) =>
        invocation.HasSlot && invocation.Scope == run;

    /// <summary>Returns whether code that still runs during shutdown may have caused an invocation. The node's own late
    /// calls do not count as such code, or a chain of them could block the shutdown.</summary>
    private bool IsNeeded(Invocation invocation)
    {
        if (invocation.IsNested)
        {
            return AreServicesEnding || RunsApplication;
        }

        return invocation.Context.Caller == self
            && (AreServicesEnding || _invocations.Values.Any(static other => !other.IsBuiltIn && !other.IsLate));
    }

    private RunningInvocations RunningLike(bool isBuiltIn) => isBuiltIn ? _runningBuiltIn : _running;

    private HandlerSlots SlotsFor(Invocation invocation) => invocation.IsBuiltIn ? _builtInSlots : _slots;
}
