namespace NodeGroups.Protocol.Calls;

/// <summary>This node's calls to one peer that are waiting for a reply.</summary>
internal sealed class OutgoingCalls(Peer target, ulong lastNumber)
{
    private readonly NumberTable<PendingCall> _waiting = new();

    /// <summary>The peer. Its address may change while the id stays.</summary>
    public Peer Target { get; set; } = target;

    /// <summary>Whether the peer is known only by a DNS name, so that its replies come from a different
    /// address.</summary>
    public bool IsByName { get; } = target.Id.IsNone && !IsNumeric(target.Address.Host);

    /// <summary>The number of the latest call to this peer.</summary>
    public ulong LastNumber { get; set; } = lastNumber;

    /// <summary>The address of a connection to the peer that has opened or replied since a request was held back;
    /// none if that connection has ended.</summary>
    public NodeAddress ConnectedAt { get; set; }

    public int Count => _waiting.Count;

    /// <summary>The sum of the calls' <see cref="PendingCall.HeaderBytes"/>.</summary>
    public int HeaderBytes { get; private set; }

    /// <summary>This peer's node in the <see cref="OutgoingTable"/>'s list of idle peers.</summary>
    public LinkedListNode<OutgoingCalls> IdleNode => field ??= new LinkedListNode<OutgoingCalls>(this);

    public void Add(PendingCall call)
    {
        _waiting.Add(call.CallId, call);
        HeaderBytes += call.HeaderBytes;
    }

    public PendingCall? Find(ulong callId) => _waiting.Find(callId);

    public void Remove(PendingCall call)
    {
        _waiting.Remove(call.CallId);
        HeaderBytes -= call.HeaderBytes;
    }

    /// <summary>Copies the calls in the order of their numbers.</summary>
    public PendingCall[] ToOrderedArray() => _waiting.ToOrderedArray();

    private static bool IsNumeric(string host)
    {
        foreach (char c in host)
        {
            if (!char.IsAsciiDigit(c) && c is not ('.' or ':'))
            {
                return host.Contains(':', StringComparison.Ordinal);
            }
        }

        return true;
    }
}
