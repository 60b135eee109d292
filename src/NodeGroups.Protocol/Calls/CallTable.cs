using NodeGroups.Protocol.Calls;

namespace NodeGroups.Protocol;

/// <summary>The protocol side of calls. It tracks this node's calls that await replies, and the calls from other nodes
/// that are running here.</summary>
/// <remarks>
/// A caller numbers its calls to each peer consecutively. Calls to an address whose node ID is unknown have a separate
/// sequence, marked by <see cref="ByAddressFlag"/>. The receiver remembers a window of numbers for each caller, and so
/// runs each request at most once. Each call ends exactly once: with the peer's reply, at its deadline, when it is
/// cancelled, or when the peer is lost.
/// </remarks>
internal sealed class CallTable(MachineSettings settings, NodeCounters counters, IEffects effects)
{
    /// <summary>Marks the number of a call to an address whose node id was unknown.</summary>
    public const ulong ByAddressFlag = 1UL << 62;

    /// <summary>The maximum number of objects that are pooled for reuse after their calls have ended.</summary>
    public const int PoolLimit = 1024;

    private readonly NumberTable<PendingCall> _byToken = new();

    /// <summary>The pool of call objects for reuse.</summary>
    private readonly Stack<PendingCall> _pool = [];
    private readonly DeadlineQueue<PendingCall> _deadlines = new();
    private readonly OutgoingTable _outgoing = new(settings);
    private readonly IncomingTable _incoming = new(settings, counters, effects);

    /// <summary>When <see cref="Advance"/> is due.</summary>
    public MonotonicTime NextDeadline => MonotonicTime.Min(_deadlines.Next, _incoming.NextDeadline);

    private Peer Self => new(settings.Id, settings.Address);

    /// <summary>Starts a call to another node or to this one.</summary>
    public void Start(long token, in Peer target, in RequestContent request, MonotonicTime now)
    {
        counters.CallsStarted++;
        if (request.Timeout <= TimeSpan.Zero)
        {
            effects.CallCompleted(token, CallResult.TimedOut, "", default);
            return;
        }

        OutgoingCalls? peer = _outgoing.GetOrAdd(target);
        if (peer is null || peer.Count >= settings.PendingCallsPerPeer)
        {
            effects.CallCompleted(token, CallResult.Busy, "", default);
            return;
        }

        PendingCall call = _pool.TryPop(out PendingCall? ended) ? ended : new PendingCall();
        call.Token = token;
        call.CallId = _outgoing.NextCallId(peer);
        call.Owner = peer;
        call.Deadline = now + request.Timeout;
        _byToken.Add((ulong)token, call);
        _outgoing.Add(call);
        _deadlines.Add(call);
        if (IsSelf(peer))
        {
            counters.CallsServed++;
            effects.Invoke(Self, request.ToMessage(call.CallId));
        }
        else
        {
            effects.SendRequest(peer.Target, call.CallId, request);
        }
    }

    public void Cancel(CancelCall command)
    {
        if (_byToken.Find((ulong)command.Token) is { } call)
        {
            Cancel(call, CallResult.Cancelled);
        }
    }

    /// <summary>Runs a request of a peer unless it is a duplicate.</summary>
    public void Receive(in Peer from, CallRequest message, MonotonicTime now) =>
        _incoming.Receive(from, message, now);

    /// <summary>Ends a call with a peer's reply.</summary>
    public void Receive(in Peer from, CallReply message) =>
        Receive(from, message.CallId, message.ToContent());

    /// <summary>Cancels an invocation for which its caller no longer waits.</summary>
    public void Receive(in Peer from, CallCancel message) =>
        _incoming.Receive(from, message);

    /// <summary>Replies to the caller of an invocation that has ended.</summary>
    public void Complete(in Peer caller, ulong callId, in ReplyContent outcome)
    {
        ReplyContent reply = outcome with { ErrorText = WireLimits.TruncateErrorText(outcome.ErrorText) };
        if (caller.Id == settings.Id)
        {
            Receive(Self, callId, reply);
        }
        else
        {
            _incoming.Complete(caller, callId, reply);
        }
    }

    /// <summary>Ends the calls to a lost peer as unreachable, and cancels its invocations here.</summary>
    /// <param name="peer">The peer. If its id is unknown, its invocations continue.</param>
    /// <param name="isAddressTaken">Whether another node has taken over the address. Calls by address then
    /// continue.</param>
    /// <param name="problem">The callers' error text.</param>
    public void PeerLost(in Peer peer, bool isAddressTaken, string problem)
    {
        foreach (OutgoingCalls lost in _outgoing.FindAll(peer, isAddressTaken))
        {
            EndAll(lost, problem);
        }

        _incoming.CallerLost(peer.Id);
    }

    /// <summary>Forgets a peer that has left the cluster, unless it still has calls to finish.</summary>
    public void PeerLeft(in Peer peer)
    {
        foreach (OutgoingCalls left in _outgoing.FindAll(peer, isAddressTaken: true))
        {
            if (left.Count == 0)
            {
                _outgoing.Forget(left);
            }
        }
    }

    /// <summary>Ends the calls to an address as unreachable.</summary>
    /// <remarks>A node at that address may still be running, so its invocations here continue.</remarks>
    public void AddressFailed(NodeAddress address, string problem)
    {
        foreach (OutgoingCalls failed in _outgoing.FindAll(new Peer(NodeId.None, address), isAddressTaken: false))
        {
            if (!IsSelf(failed))
            {
                EndAll(failed, problem);
            }
        }
    }

    /// <summary>Ends calls and invocations whose deadline has passed.</summary>
    public void Advance(MonotonicTime now)
    {
        while (_deadlines.FindDue(now) is { } call)
        {
            Cancel(call, CallResult.TimedOut);
        }

        _incoming.Advance(now);
    }

    /// <summary>Adds the number of entries of each table.</summary>
    public void AddSizes(Dictionary<string, int> sizes)
    {
        sizes["calls"] = _byToken.Count + _incoming.RunningCount;
        sizes["peers called"] = _outgoing.Count;
        sizes["callers"] = _incoming.CallerCount;
    }

    private bool IsSelf(OutgoingCalls peer) =>
        peer.Target.Id == settings.Id || (peer.Target.Id.IsNone && peer.Target.Address == settings.Address);

    private void Receive(in Peer from, ulong callId, in ReplyContent reply)
    {
        if (_outgoing.FindCall(from, callId) is { } call)
        {
            End(call, reply.Result, reply.ErrorText, reply.Payload);
        }
        else
        {
            counters.CallsDropped++;
        }
    }

    private void Cancel(PendingCall call, CallResult result)
    {
        if (IsSelf(call.Owner))
        {
            effects.CancelInvocation(Self, call.CallId);
        }
        else
        {
            effects.Send(call.Owner.Target, new CallCancel(call.CallId));
        }

        End(call, result, "", default);
    }

    private void EndAll(OutgoingCalls calls, string problem)
    {
        foreach (PendingCall call in calls.ToOrderedArray())
        {
            End(call, CallResult.Unreachable, problem, default);
        }

        _outgoing.Forget(calls);
    }

    private void End(
        PendingCall call, CallResult result, string errorText, ReadOnlyMemory<byte> payload)
    {
        _byToken.Remove((ulong)call.Token);
        _outgoing.Remove(call);
        _deadlines.Remove(call);
        if (_pool.Count < PoolLimit)
        {
            _pool.Push(call);
        }

        effects.CallCompleted(call.Token, result, errorText, payload);
    }
}
