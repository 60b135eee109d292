namespace NodeGroups.Protocol.Calls;

/// <summary>Indexes this node's pending calls by peer: by the peer's node ID or, if that is unknown, by its
/// address.</summary>
/// <remarks>A node may call tens of thousands of peers, so no method iterates over all of them.</remarks>
internal sealed class OutgoingTable(MachineSettings settings)
{
    private readonly Dictionary<NodeId, OutgoingCalls> _byId =
        new(new SeededIdComparer(DeterministicRandom.Mix(settings.RandomSeed)));

    private readonly ValuesByKey<NodeAddress, OutgoingCalls> _byAddress = new();

    /// <summary>The peers by their <see cref="OutgoingCalls.ConnectedAt"/>.</summary>
    private readonly ValuesByKey<NodeAddress, OutgoingCalls> _byConnection = new();

    /// <summary>The calls to DNS names, whose peers reply from another address.</summary>
    private readonly Dictionary<ulong, PendingCall> _toNames = [];

    /// <summary>The peers without pending calls, the longest idle first.</summary>
    private readonly LinkedList<OutgoingCalls> _idle = [];

    /// <summary>Caches the latest lookup by ID, because calls come in bursts.</summary>
    private OutgoingCalls? _latest;

    /// <summary>Caches the latest lookup of a peer whose node ID is unknown.</summary>
    private OutgoingCalls? _latestWithoutId;
    private ulong _lastByAddress;
    private ulong _lastForgotten;

    /// <summary>The number of peers remembered.</summary>
    public int Count { get; private set; }

    /// <summary>Gets the calls to a peer.</summary>
    /// <returns>Null if too many other peers have yet to reply.</returns>
    public OutgoingCalls? GetOrAdd(in Peer target)
    {
        OutgoingCalls? calls = target.Id.IsNone ? FindWithoutId(target.Address) : Find(target.Id);
        if (calls is not null)
        {
            Move(calls, target);
            return calls;
        }

        if (Count >= ProtocolLimits.Members)
        {
            if (_idle.First is not { } silent)
            {
                return null;
            }

            Forget(silent.Value);
        }

        calls = new OutgoingCalls(target, _lastForgotten);
        _byAddress.Add(target.Address, calls);
        _idle.AddLast(calls.IdleNode);
        Count++;
        if (!target.Id.IsNone)
        {
            _byId.Add(target.Id, calls);
        }

        return calls;
    }

    /// <summary>Gets the number of the next call to a peer.</summary>
    public ulong NextCallId(OutgoingCalls peer) =>
        peer.Target.Id.IsNone ? ++_lastByAddress | CallTable.ByAddressFlag : ++peer.LastNumber;

    public void Add(PendingCall call)
    {
        OutgoingCalls peer = call.Owner;
        if (peer.Count == 0)
        {
            _idle.Remove(peer.IdleNode);
        }

        peer.Add(call);
        if (peer.IsByName)
        {
            _toNames.Add(call.CallId, call);
        }
    }

    /// <summary>Removes a call that has ended.</summary>
    public void Remove(PendingCall call)
    {
        OutgoingCalls peer = call.Owner;
        peer.Remove(call);
        if (peer.IsByName)
        {
            _toNames.Remove(call.CallId);
        }

        if (peer.Count == 0)
        {
            _idle.AddLast(peer.IdleNode);
        }
    }

    /// <summary>Finds the call that a reply belongs to.</summary>
    /// <returns>Null if it has ended, or went to another peer.</returns>
    public PendingCall? FindCall(in Peer from, ulong callId)
    {
        if ((callId & CallTable.ByAddressFlag) == 0)
        {
            return Find(from.Id)?.Find(callId);
        }

        // A peer that was called by its DNS name replies from a different address, so only the port can be checked.
        return FindWithoutId(from.Address)?.Find(callId)
            ?? (_toNames.TryGetValue(callId, out PendingCall? named)
                && named.Owner.Target.Address.Port == from.Address.Port ? named : null);
    }

    /// <summary>Finds the calls to a lost peer: those made by its ID, and those made by its address unless another node
    /// has taken over the address.</summary>
    public List<OutgoingCalls> FindAll(in Peer peer, bool isAddressTaken)
    {
        List<OutgoingCalls> found = [];
        if (_byId.TryGetValue(peer.Id, out OutgoingCalls? known))
        {
            found.Add(known);
        }

        if (!isAddressTaken)
        {
            bool isAny = peer.Id.IsNone;
            found.AddRange(_byAddress[peer.Address].Where(there => isAny || there.Target.Id.IsNone));
        }

        return found;
    }

    /// <summary>Sets the address of a peer's open connection, or none.</summary>
    public void SetConnection(OutgoingCalls peer, NodeAddress address)
    {
        if (!peer.ConnectedAt.IsNone)
        {
            _byConnection.Remove(peer.ConnectedAt, peer);
        }

        peer.ConnectedAt = address;
        if (!address.IsNone)
        {
            _byConnection.Add(address, peer);
        }
    }

    /// <summary>Forgets that a connection to an address was open.</summary>
    public void ForgetConnection(NodeAddress address)
    {
        while (_byConnection[address] is [OutgoingCalls peer, ..])
        {
            SetConnection(peer, NodeAddress.None);
        }
    }

    /// <summary>Forgets a peer without pending calls. Its next call gets a higher number than those of all forgotten
    /// peers, so that it is not mistaken for a duplicate.</summary>
    public void Forget(OutgoingCalls peer)
    {
        _lastForgotten = Math.Max(_lastForgotten, peer.LastNumber);
        SetConnection(peer, NodeAddress.None);
        _idle.Remove(peer.IdleNode);
        _byAddress.Remove(peer.Target.Address, peer);
        _byId.Remove(peer.Target.Id);
        _latest = null;
        _latestWithoutId = null;
        Count--;
    }

    private OutgoingCalls? Find(NodeId id)
    {
        if (_latest?.Target.Id != id)
        {
            _latest = _byId.GetValueOrDefault(id);
        }

        return _latest;
    }

    private OutgoingCalls? FindWithoutId(NodeAddress address)
    {
        if (_latestWithoutId?.Target.Address != address)
        {
            _latestWithoutId = _byAddress[address].FirstOrDefault(static there => there.Target.Id.IsNone);
        }

        return _latestWithoutId;
    }

    private void Move(OutgoingCalls peer, in Peer target)
    {
        if (peer.Target.Address != target.Address)
        {
            _byAddress.Remove(peer.Target.Address, peer);
            peer.Target = target;
            _byAddress.Add(target.Address, peer);
        }
    }
}
