namespace NodeGroups.Protocol.Calls;

/// <summary>The calls from one caller to this node: the call numbers already seen, and the invocations that are still
/// running.</summary>
internal sealed class IncomingCalls(NodeId caller, int remembered)
{
    private readonly CallNumberWindow _seen = new(remembered);
    private readonly NumberTable<Invocation> _running = new();
    private CallNumberWindow? _seenByAddress;

    public NodeId Caller { get; } = caller;

    /// <summary>The caller's address as of its latest call.</summary>
    public NodeAddress Address { get; set; }

    /// <summary>This caller's node in the <see cref="IncomingTable"/>'s list of idle callers.</summary>
    public LinkedListNode<IncomingCalls> IdleNode => field ??= new LinkedListNode<IncomingCalls>(this);

    /// <summary>The latest deadline of its calls. Until then, a request may be repeated.</summary>
    public MonotonicTime LastDeadline { get; set; }

    /// <summary>The headers of the caller's next request. Calls keep their order, so one slot is enough.</summary>
    public CallHeaders? Announced { get; set; }

    public int RunningCount => _running.Count;

    /// <summary>Returns a request with the headers that were announced for it, if any, and empties the slot.</summary>
    public CallRequest AttachHeaders(CallRequest request)
    {
        CallHeaders? announced = Announced;
        Announced = null;
        return announced?.CallId == request.CallId ? request with { Headers = announced.Headers } : request;
    }

    /// <summary>Records a call number.</summary>
    /// <returns>Whether it is new; null if it is too old to decide.</returns>
    public bool? TryAdd(ulong callId)
    {
        ulong number = callId & ~CallTable.ByAddressFlag;
        bool? isNew = (callId & CallTable.ByAddressFlag) == 0
            ? _seen.TryAdd(number)
            : (_seenByAddress ??= new CallNumberWindow(remembered)).TryAdd(number);
        return isNew is null && _running.Find(callId) is not null ? false : isNew;
    }

    public void Add(Invocation invocation) => _running.Add(invocation.CallId, invocation);

    public Invocation? Find(ulong callId) => _running.Find(callId);

    public void Remove(Invocation invocation) => _running.Remove(invocation.CallId);

    /// <summary>Copies the running invocations, in the order of their numbers.</summary>
    public Invocation[] ToOrderedArray() => _running.ToOrderedArray();
}
