using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// Runs trials (single random runs) of the gossip simulation (<see cref="SpreadModel"/>) with real
/// <see cref="IGossipStrategy"/> code and optional repair, in virtual time. The nodes' state is kept in packed arrays,
/// so that a trial can have very many nodes.
/// </summary>
internal sealed class EngineTrial : TrialRunner
{
    private readonly SpreadOptions _options;
    private readonly EngineClock _clock;
    private readonly EngineGroup _group;
    private readonly EngineRumors _rumors;
    private readonly EngineNetwork _network;
    private readonly EngineRepair _repair;
    private readonly EngineStrategies _strategies;
    private long _read;

    public EngineTrial(SpreadOptions options)
    {
        SpreadEngineOptions engine = options.Engine;
        _options = engine.EagerOnly ? options with { Engine = engine with { Repair = false } } : options;
        _clock = new EngineClock(engine.MeanLatency);
        _group = new EngineGroup(_options);
        _rumors = new EngineRumors(_options, _group, _clock);
        _network = new EngineNetwork(_options, _clock, _group);
        _repair = new EngineRepair(_options, _clock, _group, _rumors, _network);
        _strategies = new EngineStrategies(_options, _clock, _group, _rumors, _network, _repair);
    }

    /// <summary>
    /// Gets whether the only events left are repair events without effect, which are counted but not run.
    /// </summary>
    private bool IsOver =>
        _rumors.AreAllPublished
        && _clock.Events.Count == _repair.HarmlessEvents
        && (_rumors.IsComplete || !_options.Engine.Repair);

    public override void Run(ulong trial, Span<SpreadTrial> results)
    {
        Reset(trial);
        long limit = PublicationOf(_options.Engine.Rumors - 1) + Math.Min(
            (long)_options.RoundLimit * LatencyTable.TicksPerUnit, _clock.TicksOf(_options.Engine.Gossip.Retention));
        while (!IsOver && _clock.MoveNext(limit))
        {
            for (ReadOnlySpan<NodeEvent> events = _clock.Events.Take();
                events.Length > 0;
                events = _clock.Events.Take())
            {
                Prefetch(events);
                foreach (ref readonly NodeEvent happening in events)
                {
                    Handle(happening, results);
                    _repair.UpdateWake(happening.Target);
                }
            }
        }

        _repair.CountRemaining();
        _rumors.RetireAll(results);
        _network.ShareOther(results, _options.Engine);
    }

    private void Reset(ulong trial)
    {
        _group.Reset(trial);
        _clock.Reset();
        _rumors.Reset();
        _network.Reset();
        _repair.Reset(_group.Random.Next());
        _strategies.Reset();
        _strategies.Start();
        Trace?.Add(0);
        _clock.Events.Add(0, NodeEvent.At(0, NodeEventKind.Publish));
        if (_options.Engine.NoticedAfter is { } noticed && _options.Live < _options.Nodes)
        {
            long ahead = (long)Math.Round(Math.Min(noticed, 1e9) * LatencyTable.TicksPerUnit);
            _clock.Events.Add(ahead, NodeEvent.At(0, NodeEventKind.RemoveDead));
        }
    }

    /// <summary>Returns the tick at which a rumor is published.</summary>
    private long PublicationOf(int rumor) =>
        (long)Math.Round(rumor * _options.Engine.Interval * LatencyTable.TicksPerUnit);

    private void Handle(in NodeEvent happening, Span<SpreadTrial> results)
    {
        int node = happening.Target;
        switch (happening.Kind)
        {
            case NodeEventKind.Publish:
                Publish(node, results);
                break;
            case NodeEventKind.Payload:
                ReceivePayload(happening);
                break;
            case NodeEventKind.Control:
                ReceiveControl(happening);
                break;
            case NodeEventKind.Digest or NodeEventKind.DigestReply:
                _repair.ReceiveDigest(happening);
                _strategies.OnMessage(node, happening.Source, GossipMessage.Digest());
                break;
            case NodeEventKind.Pull:
                _repair.ReceivePull(happening);
                break;
            case NodeEventKind.Timer:
                _strategies.OnMessage(
                    node, node, new GossipMessage(GossipMessageKind.Timer, _rumors.IdOf(happening.Rumor)));
                break;
            case NodeEventKind.Round:
                _strategies.OnRound(node);
                break;
            case NodeEventKind.Repair:
                _repair.Wake(node);
                break;
            default:
                RemoveDead();
                break;
        }
    }

    private void Publish(int node, Span<SpreadTrial> results)
    {
        RumorSlot slot = _rumors.Publish(results);
        if (!_rumors.AreAllPublished)
        {
            int next = _rumors.Published;
            _clock.Events.Add(
                PublicationOf(next) - _clock.Tick, NodeEvent.At(next % _options.Engine.Senders, NodeEventKind.Publish));
        }

        Add(node, node, slot, 0, isRepair: false);
    }

    private void ReceivePayload(in NodeEvent payload)
    {
        if (_rumors.Find(payload.Rumor) is not { } slot)
        {
            return;
        }

        int node = payload.Target;
        bool isRepair = _repair.Complete(node, slot, payload.Source);
        if (_rumors.Has(node, slot.Rumor))
        {
            GossipMessage duplicate = new(GossipMessageKind.Payload, slot.Id, payload.Hops, isRepair ? 1UL : 0);
            _strategies.OnMessage(node, payload.Source, duplicate with { Route = slot.Route });
            return;
        }

        if (_options.Engine.Repair)
        {
            _repair.FindGap(node, slot.Rumor, payload.Source);
        }

        Add(node, payload.Source, slot, payload.Hops, isRepair);
    }

    private void ReceiveControl(in NodeEvent control)
    {
        int node = control.Target;
        GossipMessageKind kind = (GossipMessageKind)control.Control;
        bool isHeld = _rumors.FindHeld(node, control.Rumor) is not null;
        if (_rumors.Find(control.Rumor) is { } slot)
        {
            if (kind is GossipMessageKind.Request or GossipMessageKind.Graft && isHeld)
            {
                _network.SendPayload(node, control.Source, slot);
            }
            else if (kind == GossipMessageKind.Announce && !isHeld)
            {
                _repair.OnAnnounced(node, slot, control.Source);
            }
        }

        GossipMessage message = new(kind, _rumors.IdOf(control.Rumor), control.Hops, control.Value);
        _strategies.OnMessage(node, control.Source, message);
    }

    /// <summary>Gives a node a rumor that is new to it.</summary>
    private void Add(int node, int source, RumorSlot slot, ushort hops, bool isRepair)
    {
        _rumors.Add(node, slot, hops);
        _repair.OnRumor(node, slot, hops, isRepair);
        if (slot.Rumor == 0)
        {
            AddToTrace(LatencyTable.UnitOf(_clock.Tick), slot.Informed);
        }

        RumorHeader header = new(slot.Id, _group.IdOf(source), hops, _options.PayloadBytes, isRepair, slot.Route);
        _strategies.OnRumor(node, header);
    }

    /// <summary>Removes the dead from the view of every live node.</summary>
    private void RemoveDead()
    {
        GroupViewChange change = _group.RemoveDead();
        for (int node = 0; node < _options.Live; node++)
        {
            _repair.OnDeparture(node);
            _strategies.OnViewChanged(node, change);
            _repair.UpdateWake(node);
        }
    }

    /// <summary>Touches the state of every node that has an event, so that the CPU's cache misses overlap.</summary>
    private void Prefetch(ReadOnlySpan<NodeEvent> events)
    {
        long read = 0;
        foreach (ref readonly NodeEvent happening in events)
        {
            read += (long)_rumors.HeldBy(happening.Target) + _repair.Prefetch(happening.Target);
        }

        _read = read;
    }
}
