using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The running and waiting invocations of a node. Thread-safe.</summary>
/// <remarks>The library's methods have places of their own, so that the node can be administered whatever the
/// application's handlers do.</remarks>
internal sealed class InvocationTable(NodeOptions options)
{
    /// <summary>How many methods of the library may run at a time.</summary>
    private const int BuiltInLimit = 256;

    private readonly Lock _lock = new();
    private readonly HandlerPlaces _places = new(options.HandlerConcurrencyLimit, options.HandlerQueueLimit);
    private readonly HandlerPlaces _builtInPlaces = new(BuiltInLimit, options.HandlerQueueLimit);
    private readonly Dictionary<(NodeId Caller, ulong CallId), Invocation> _invocations = [];
    private ulong _withoutCaller;
    private TaskCompletionSource? _idle;
    private int _running;
    private volatile bool _isStopping;
    private bool _isClosed;

    /// <summary>The number of running invocations, with those that have ended but whose answer is not posted.</summary>
    public int Running => Volatile.Read(ref _running);

    public int Waiting
    {
        get
        {
            lock (_lock)
            {
                return _places.Waiting + _builtInPlaces.Waiting;
            }
        }
    }

    public bool IsStopping => _isStopping;

    /// <summary>Adds an invocation.</summary>
    /// <param name="invocation">The invocation.</param>
    /// <param name="runs">Whether it has a place. Otherwise it waits.</param>
    /// <returns><see cref="CallResult.Replied"/>, or the reason why it was not added.</returns>
    public CallResult Add(Invocation invocation, out bool runs)
    {
        lock (_lock)
        {
            runs = false;
            invocation.OpenCalls = 0;
            bool isNeeded = invocation.IsNested && _running > 0 && !_isClosed;
            if (_isStopping && !isNeeded)
            {
                return CallResult.Stopping;
            }

            if (!PlacesFor(invocation).TryAdd(invocation, out runs))
            {
                return CallResult.Busy;
            }

            if (!invocation.IsCall)
            {
                invocation.CallId = ++_withoutCaller;
            }

            _invocations[invocation.Key] = invocation;
            _running += runs ? 1 : 0;
            return CallResult.Replied;
        }
    }

    /// <summary>Finds a cancelled invocation, and removes it if it still waits for a place.</summary>
    /// <param name="key">The key of the invocation.</param>
    /// <param name="runs">Whether its handler runs. Otherwise it never will.</param>
    /// <returns>The invocation, or null if it has ended.</returns>
    public Invocation? Cancel((NodeId Caller, ulong CallId) key, out bool runs)
    {
        lock (_lock)
        {
            runs = _invocations.TryGetValue(key, out Invocation? invocation)
                && !PlacesFor(invocation).Remove(invocation);
            if (!runs)
            {
                _invocations.Remove(key);
            }

            return invocation;
        }
    }

    /// <summary>Lets others use the place of a handler that makes a call.</summary>
    /// <returns>A waiting invocation that can run now, or null. <see cref="TakeNext"/> may return more.</returns>
    public Invocation? OnCallStarted(Invocation invocation, HandlerScope run)
    {
        lock (_lock)
        {
            if (!IsRunning(invocation, run))
            {
                return null;
            }

            PlacesFor(invocation).OnCallStarted(invocation);
            return TakeNext(invocation);
        }
    }

    public void OnCallEnded(Invocation invocation, HandlerScope run)
    {
        lock (_lock)
        {
            if (IsRunning(invocation, run))
            {
                PlacesFor(invocation).OnCallEnded(invocation);
            }
        }
    }

    /// <summary>Removes an invocation that has ended, and frees its place.</summary>
    /// <returns>A waiting invocation that can run now, or null. <see cref="TakeNext"/> may return more.</returns>
    public Invocation? End(Invocation invocation)
    {
        lock (_lock)
        {
            _invocations.Remove(invocation.Key);
            PlacesFor(invocation).End(invocation);
            return TakeNext(invocation);
        }
    }

    /// <summary>Returns the next waiting invocation that can have a place of the same kind as another one, or
    /// null.</summary>
    public Invocation? TakeNext(Invocation other)
    {
        lock (_lock)
        {
            Invocation? next = PlacesFor(other).TakeNext();
            _running += next is null ? 0 : 1;
            return next;
        }
    }

    /// <summary>Notes that the answer of an invocation that has ended is posted.</summary>
    public void OnAnswered()
    {
        lock (_lock)
        {
            if (--_running == 0)
            {
                _idle?.TrySetResult();
            }
        }
    }

    /// <summary>Refuses new invocations, except those that running handlers may wait for. Completes when none
    /// runs.</summary>
    public Task StopAsync()
    {
        lock (_lock)
        {
            _isStopping = true;
            _idle ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (_running == 0)
            {
                _idle.TrySetResult();
            }

            return _idle.Task;
        }
    }

    /// <summary>Refuses all new invocations, and removes those that wait.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isStopping = true;
            _isClosed = true;
            _places.Clear();
            _builtInPlaces.Clear();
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

    /// <summary>Returns whether a run has not ended: then its object may have another one.</summary>
    private static bool IsRunning(Invocation invocation, HandlerScope run) =>
        invocation.HasPlace && invocation.Scope == run;

    private HandlerPlaces PlacesFor(Invocation invocation) => invocation.IsBuiltIn ? _builtInPlaces : _places;
}
