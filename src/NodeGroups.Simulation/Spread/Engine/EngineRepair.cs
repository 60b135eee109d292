using System.Numerics;
using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// Simulates repair (anti-entropy) for all nodes of a gossip simulation (<see cref="EngineTrial"/>), with the
/// protocol's own digest schedule and list of missing rumors.
/// </summary>
internal sealed class EngineRepair(
    SpreadOptions options, EngineClock clock, EngineGroup group, EngineRumors rumors, EngineNetwork network)
{
    private readonly NodeRepair?[] _nodes = new NodeRepair?[options.Nodes];
    private readonly int[] _latest = new int[options.Nodes];
    private readonly GossipDelays _delays = new(options.Engine.Gossip, network.LearnedLatency);
    private readonly List<(int Holder, int Rumor)> _requests = [];
    private DeterministicRandom _random = new(0);
    private bool _isChanged;
    private bool _hasDigests;
    private int _harmlessDigests;
    private int _wakes;

    /// <summary>Gets the number of queued repair events that have no effect once every node has every rumor.</summary>
    public int HarmlessEvents => _wakes + _harmlessDigests;

    private bool IsOn => options.Engine.Repair;

    public void Reset(ulong seed)
    {
        _random = new DeterministicRandom(seed);
        Array.Clear(_nodes);
        Array.Clear(_latest);
        _hasDigests = IsOn;
        _harmlessDigests = 0;
        _wakes = 0;
    }

    /// <summary>Loads a node's repair state into the CPU cache.</summary>
    public long Prefetch(int node) => _latest[node] + (_nodes[node]?.Prefetch() ?? 0);

    /// <summary>Records an arriving payload.</summary>
    /// <returns>Whether repair has requested it.</returns>
    public bool Complete(int node, RumorSlot slot, int from) =>
        _nodes[node]?.Missing.Complete(slot.Id.Origin, slot.Id.Sequence, group.IdOf(from), clock.Time) ?? false;

    /// <summary>Records a rumor that is new to a node.</summary>
    public void OnRumor(int node, RumorSlot slot, int hops, bool isRepair)
    {
        if (IsOn && group.MemberCount > 1)
        {
            GetForUpdate(node).Schedule.OnRumor(hops, group.MemberCount, clock.Time);
        }

        _latest[node] = isRepair ? _latest[node] : slot.Rumor + 1;
    }

    public void OnRequest(int node, RumorSlot slot, int target) =>
        GetForUpdate(node).Missing.OnRequested(slot.Id.Origin, slot.Id.Sequence, group.IdOf(target), clock.Time);

    public void OnAnnounced(int node, RumorSlot slot, int from)
    {
        if (IsOn)
        {
            GetForUpdate(node).Missing.AddAnnounced(slot.Id.Origin, slot.Id.Sequence, group.IdOf(from), clock.Time);
        }
    }

    public void OnDeparture(int node)
    {
        if (_nodes[node] is not null)
        {
            GetForUpdate(node).Schedule.OnDeparture(clock.Time);
        }
    }

    /// <summary>
    /// Marks as missing the rumors between a new rumor and the node's latest one from the same origin.
    /// </summary>
    public void FindGap(int node, int rumor, int from)
    {
        for (int missing = rumors.FirstInGap(node, rumor); missing < rumor; missing += options.Engine.Senders)
        {
            RumorId id = rumors.IdOf(missing);
            GetForUpdate(node).Missing.Add(id.Origin, id.Sequence, group.IdOf(from), clock.Time);
        }
    }

    /// <summary>Sends a digest that a node's strategy has requested.</summary>
    public void SendDigest(int node, int target)
    {
        _hasDigests = true;
        SendDigest(node, target, NodeEventKind.Digest);
    }

    public void ReceiveDigest(in NodeEvent digest)
    {
        _harmlessDigests -= digest.Hops;
        int node = digest.Target;
        ulong retained = rumors.UnchangedSince(digest.Rumor);
        ulong missing = digest.Value & ~rumors.HeldBy(node) & retained;
        bool hasNewMissing = false;
        if (digest.Kind == NodeEventKind.Digest)
        {
            OnDigestRequest(node);
        }

        while (missing != 0)
        {
            RumorId id = rumors.TakeLowest(ref missing).Id;
            hasNewMissing |=
                GetForUpdate(node).Missing.Add(id.Origin, id.Sequence, group.IdOf(digest.Source), clock.Time);
        }

        if (hasNewMissing && IsOn)
        {
            GetForUpdate(node).Schedule.OnDifference(clock.Time);
        }

        ulong more = rumors.HeldBy(node) & rumors.UnchangedSince(rumors.Published - 1) & ~(digest.Value & retained);
        if (digest.Kind == NodeEventKind.Digest && more != 0)
        {
            SendDigest(node, digest.Source, NodeEventKind.DigestReply);
        }
    }

    public void ReceivePull(in NodeEvent pull)
    {
        int node = pull.Target;
        if (IsOn)
        {
            GetForUpdate(node).Schedule.OnDifference(clock.Time);
        }

        ulong held = pull.Value & rumors.HeldBy(node) & rumors.UnchangedSince(pull.Rumor);
        while (held != 0)
        {
            network.SendPayload(node, pull.Source, rumors.TakeLowest(ref held));
        }
    }

    /// <summary>Sets the event that wakes a node for repair, if the last event made it due earlier.</summary>
    public void UpdateWake(int node)
    {
        bool isChanged = _isChanged;
        _isChanged = false;
        if (!isChanged || _nodes[node] is not { Next.IsNever: false } repair)
        {
            return;
        }

        long tick = Math.Max(clock.Tick + 1, clock.TickOf(repair.Next));
        if (tick < repair.WakeAt)
        {
            repair.WakeAt = tick;
            _wakes++;
            clock.Events.Add(tick - clock.Tick, NodeEvent.At(node, NodeEventKind.Repair));
        }
    }

    /// <summary>Runs the repair that is due at a node.</summary>
    public void Wake(int node)
    {
        _wakes--;
        NodeRepair repair = GetForUpdate(node);
        if (repair.WakeAt != clock.Tick)
        {
            return;
        }

        repair.WakeAt = long.MaxValue;
        if (repair.Missing.Next <= clock.Time)
        {
            RequestMissing(node, repair);
        }

        if (repair.Schedule.Next <= clock.Time)
        {
            bool hasPeers = group.MemberCount > 1;
            if (hasPeers)
            {
                SendDigest(node, FindPartner(node, repair.Schedule.Round), NodeEventKind.Digest);
            }

            repair.Schedule.Complete(clock.Time, hasPeers, rumors.HeldBy(node) != 0);
        }
    }

    /// <summary>Counts the digests that nodes would still send before repair slows down to its idle interval.</summary>
    public void CountRemaining()
    {
        if (!rumors.IsComplete || group.MemberCount == 1)
        {
            return;
        }

        ReceiveRemainingDigests();
        double received = (1 - options.Loss) * options.Live / group.MemberCount;
        long rounds = _nodes.Sum(repair => repair?.CountRemaining(clock.Time, received) ?? 0);
        int origins = Math.Min(options.Engine.Rumors, options.Engine.Senders);
        network.CountOther(rounds, rounds * EngineNetwork.Sizes.Digest(origins));
    }

    /// <summary>
    /// Returns a node's repair state for modification, so that <see cref="UpdateWake"/> reschedules the node.
    /// </summary>
    private NodeRepair GetForUpdate(int node)
    {
        _isChanged = true;
        return _nodes[node] ??= new NodeRepair(options.Engine.Gossip, _delays, _random);
    }

    /// <summary>Records a digest that is not a reply. Such a digest never makes repair due earlier.</summary>
    private void OnDigestRequest(int node) => (_nodes[node] ?? GetForUpdate(node)).Schedule.OnDigest();

    private void RequestMissing(int node, NodeRepair repair)
    {
        while (repair.Missing.TryTake(clock.Time, out NodeId origin, out ulong sequence, out NodeId holder))
        {
            int rumor = rumors.NumberOf(new RumorId(EngineGroup.Name, origin, sequence));
            int index = group.IndexOf(holder);
            if (rumors.Find(rumor) is null || rumors.Has(node, rumor))
            {
                repair.Missing.Forget(origin, sequence);
            }
            else if (index < 0)
            {
                repair.Missing.OnHolderGone(origin, sequence, holder, clock.Time);
            }
            else if (_hasDigests)
            {
                _requests.Add((index, rumor));
            }
        }

        _requests.Sort();
        for (int i = 0; i < _requests.Count;)
        {
            int holder = _requests[i].Holder;
            ulong requested = 0;
            ulong origins = 0;
            for (; i < _requests.Count && _requests[i].Holder == holder; i++)
            {
                requested |= 1UL << (_requests[i].Rumor & 63);
                origins |= 1UL << (_requests[i].Rumor % options.Engine.Senders & 63);
            }

            // A node sends one pull for each origin.
            int pulls = BitOperations.PopCount(origins);
            long bytes = EngineNetwork.Sizes.Pull(pulls, requested);
            network.CountOther(pulls, bytes);
            network.Send(
                new NodeEvent(NodeEventKind.Pull, 0, 0, holder, node, rumors.Published - 1, requested), bytes);
        }

        _requests.Clear();
    }

    private void SendDigest(int node, int target, NodeEventKind kind)
    {
        ulong held = rumors.HeldBy(node);
        int latest = rumors.Published - 1;
        int origins = Math.Min(BitOperations.PopCount(held), options.Engine.Senders);
        long bytes = EngineNetwork.Sizes.Digest(origins);
        network.CountOther(1, bytes);

        // If the sender has every rumor and no more will be published, its digest cannot lead to a repair at the
        // sender.
        ushort isHarmless = (ushort)(rumors.AreAllPublished && held == rumors.UnchangedSince(latest) ? 1 : 0);
        if (network.Send(new NodeEvent(kind, 0, isHarmless, target, node, latest, held), bytes))
        {
            _harmlessDigests += isHarmless;
        }
    }

    private void ReceiveRemainingDigests()
    {
        while (clock.Events.MoveNext())
        {
            for (ReadOnlySpan<NodeEvent> events = clock.Events.Take(); events.Length > 0; events = clock.Events.Take())
            {
                foreach (ref readonly NodeEvent happening in events)
                {
                    if (happening.Kind == NodeEventKind.Digest)
                    {
                        OnDigestRequest(happening.Target);
                    }
                }
            }
        }
    }

    /// <summary>Chooses the peer for a digest, by the rule of the protocol.</summary>
    /// <remarks>Where the protocol draws among open connections, any live node is drawn.</remarks>
    private int FindPartner(int node, ulong round)
    {
        if (RepairPartnerRule.IsAnyConnected(round, isRetaining: rumors.HeldBy(node) != 0, group.MemberCount)
            && options.Live > 1)
        {
            int other = (int)group.Random.Below((uint)options.Live - 1);
            return other < node ? other : other + 1;
        }

        RepairPartnerRule partner = new(group.IdOf(node), rumors.IdOf(_latest[node] - 1), round);
        (int ring, int offset) = partner.FindRingOffset(group.MemberCount);
        return group.Rings.MemberAt(ring, (group.Rings.PositionOf(ring, node) + offset) % group.MemberCount);
    }
}
