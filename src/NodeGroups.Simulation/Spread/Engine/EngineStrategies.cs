using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// Holds the gossip strategy of each node in a gossip simulation (<see cref="EngineTrial"/>), and acts as the
/// <see cref="IGossipContext"/> of whichever strategy is being called.
/// </summary>
internal sealed class EngineStrategies(
    SpreadOptions options, EngineClock clock, EngineGroup group, EngineRumors rumors, EngineNetwork network,
    EngineRepair repair) : IGossipContext
{
    private readonly IGossipStrategy?[] _strategies = new IGossipStrategy?[options.Nodes];
    private readonly long[] _nextRound = new long[options.Nodes];
    private readonly MemberStates _memberStates = new(options.Nodes);
    private readonly uint[] _stamps = new uint[options.Nodes];
    private uint _stamp;
    private int _stampedRumor;
    private int _node;
    private ulong _scratch;

    public NodeId Self => group.IdOf(_node);

    public MonotonicTime Now => clock.Time;

    public int MemberCount => group.MemberCount;

    public int Fanout => group.Fanout;

    Fanout? IGossipContext.GroupFanout => options.Fanout;

    public int RingCount => RingOrders.Count;

    public GossipConditions Conditions { get; } = new()
    {
        Reliability = options.Fanout?.Reliability ?? GossipConditions.Default.Reliability,
        Loss = options.Loss,
        Latency = network.LearnedLatency.Mean,
        LatencyBound = network.LearnedLatency.Bound,
    };

    public void Reset()
    {
        Array.Clear(_strategies);
        Array.Clear(_nextRound);
        _memberStates.Reset();
    }

    /// <summary>Gives the strategy of every live node its first view, as a node does.</summary>
    public void Start()
    {
        // The library's strategies ignore the first view, which would allocate objects for up to a million nodes.
        if (Begin(0).GetType().Assembly == typeof(IGossipStrategy).Assembly)
        {
            return;
        }

        GroupViewChange first = group.CreateFirstView();
        for (int node = 0; node < options.Live; node++)
        {
            OnViewChanged(node, first);
        }
    }

    public void OnRumor(int node, in RumorHeader rumor) => Begin(node).OnRumor(rumor, this);

    public void OnMessage(int node, int from, in GossipMessage message) =>
        Begin(node).OnMessage(group.IdOf(from), message, this);

    public void OnViewChanged(int node, GroupViewChange change) => Begin(node).OnViewChanged(change, this);

    /// <summary>Runs the round of a strategy, unless the strategy has rescheduled it.</summary>
    public void OnRound(int node)
    {
        if (_nextRound[node] == clock.Tick + 1)
        {
            _nextRound[node] = 0;
            Begin(node).OnRound(this);
        }
    }

    public NodeId MemberAt(int index)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)MemberCount, nameof(index));
        return group.IdOf(index);
    }

    public int DrawPeers(Span<NodeId> destination)
    {
        ReadOnlySpan<uint> drawn = group.DrawPeers(_node, destination.Length);
        for (int i = 0; i < drawn.Length; i++)
        {
            destination[i] = group.IdOf((int)drawn[i]);
        }

        return drawn.Length;
    }

    public int NextRandom(int bound)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(bound);
        return (int)group.Random.Below((uint)bound);
    }

    public int RingPosition(int ring, NodeId member) =>
        group.IndexOf(member) is >= 0 and int index ? group.Rings.PositionOf(ring, index) : -1;

    public NodeId RingMember(int ring, int position)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)position, (uint)MemberCount, nameof(position));
        return group.IdOf(group.Rings.MemberAt(ring, position));
    }

    /// <summary>Returns whether the node has or had a rumor; a rumor that is no longer retained counts.</summary>
    public bool Knows(in RumorId rumor)
    {
        int number = rumors.NumberOf(rumor);
        return number >= 0 && (rumors.Find(number) is null || rumors.Has(_node, number));
    }

    public ref ulong StateOf(in RumorId rumor)
    {
        if (rumors.FindHeld(_node, rumors.NumberOf(rumor)) is { } slot)
        {
            return ref slot.States[_node];
        }

        _scratch = 0;
        return ref _scratch;
    }

    public ref ulong StateOf(NodeId member)
    {
        int index = group.IndexOf(member);
        if (index >= 0)
        {
            return ref _memberStates[_node, index];
        }

        _scratch = 0;
        return ref _scratch;
    }

    public void Send(NodeId to, in GossipMessage message)
    {
        int target = group.IndexOf(to);
        if (target < 0 || target == _node)
        {
            return;
        }

        if (message.Kind == GossipMessageKind.Payload)
        {
            SendPayload(target, message);
        }
        else if (message.Kind == GossipMessageKind.Digest)
        {
            if (!options.Engine.EagerOnly)
            {
                repair.SendDigest(_node, target);
            }
        }
        else if (message.Kind.IsControl())
        {
            SendControl(target, message);
        }
    }

    /// <summary>Sets a strategy's timer, unless the trial measures only the eager copies.</summary>
    public void SetTimer(in RumorId rumor, TimeSpan delay)
    {
        if (!options.Engine.EagerOnly)
        {
            clock.Add(delay, NodeEvent.At(_node, NodeEventKind.Timer, rumors.NumberOf(rumor)));
        }
    }

    /// <summary>Schedules a round; of several requests the earliest counts.</summary>
    public void ScheduleRound(TimeSpan delay)
    {
        long due = clock.Tick + clock.TicksOf(delay) + 1;
        if (_nextRound[_node] == 0 || due < _nextRound[_node])
        {
            _nextRound[_node] = due;
            clock.Add(delay, NodeEvent.At(_node, NodeEventKind.Round));
        }
    }

    private IGossipStrategy Begin(int node)
    {
        _node = node;
        _stampedRumor = -1;
        return _strategies[node] ??= options.Code!.Create();
    }

    /// <summary>Sends a payload, once to each peer in one call, as a node does.</summary>
    private void SendPayload(int target, in GossipMessage message)
    {
        if (rumors.FindHeld(_node, rumors.NumberOf(message.Rumor)) is not { } slot)
        {
            return;
        }

        if (slot.Route == 0 && slot.Hops[_node] == 0)
        {
            slot.Route = message.Route;
        }

        if (_stampedRumor != slot.Rumor)
        {
            _stampedRumor = slot.Rumor;
            _stamp++;
        }

        if (_stamps[target] != _stamp)
        {
            _stamps[target] = _stamp;
            network.SendPayload(_node, target, slot);
        }
    }

    private void SendControl(int target, in GossipMessage message)
    {
        bool isRequest = message.Kind is GossipMessageKind.Request or GossipMessageKind.Graft;
        if (options.Engine.EagerOnly && (isRequest || message.Kind == GossipMessageKind.Announce))
        {
            return;
        }

        int rumor = rumors.NumberOf(message.Rumor);
        RumorSlot? slot = rumors.Find(rumor);
        if (isRequest && slot is not null && !rumors.Has(_node, rumor))
        {
            repair.OnRequest(_node, slot, target);
        }

        ushort hops = (ushort)Math.Clamp(message.Hops, 0, ushort.MaxValue);
        network.SendControl(
            new NodeEvent(NodeEventKind.Control, (byte)message.Kind, hops, target, _node, rumor, message.Value), slot);
    }
}
