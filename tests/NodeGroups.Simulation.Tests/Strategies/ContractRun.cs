using System.Globalization;
using NodeGroups;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Strategies;

/// <summary>One strategy under one fault with one seed: rumors are published while the fault is on, then it ends, and
/// what all strategies promise is demanded.</summary>
/// <remarks>With an odd seed, nodes use runs as real nodes do, and each step publishes a burst.</remarks>
internal sealed class ContractRun : IDisposable
{
    private const int NodeCount = 12;
    private const int Steps = 8;
    private const int BurstWithRuns = 12;
    private const int LargePayloadBytes = 512 * 1024;
    private static readonly TimeSpan ViewLimit = TimeSpan.FromMinutes(3);
    private readonly StrategyPromise _promise;
    private readonly ContractFault _fault;
    private readonly Simulation _simulation;
    private readonly GossipSettings _settings = new();
    private readonly DeterministicRandom _random;
    private readonly List<SimulatedNode> _nodes = [];
    private readonly HashSet<SimulatedNode> _unstable = [];
    private readonly List<(SimulatedNode Node, MonotonicTime At)> _newcomers = [];
    private readonly List<(RumorId Id, bool IsOwed)> _published = [];
    private readonly Dictionary<RumorId, HashSet<SimulatedNode>> _delivered = [];
    private readonly Dictionary<RumorId, MonotonicTime> _lastAt = [];
    private readonly List<(RumorId Id, MonotonicTime At)> _orphans = [];
    private readonly Dictionary<NodeId, int> _waiting = [];
    private readonly int _burst;

    private ContractRun(StrategyPromise promise, ContractFault fault, ulong seed)
    {
        _promise = promise;
        _fault = fault;
        bool useRuns = seed % 2 == 1;
        _burst = useRuns ? BurstWithRuns : 1;
        _simulation = new Simulation(seed, new SimulationOptions
        {
            Gossip = _settings,
            UseRuns = useRuns,
            Strategy = new GroupGossipOptions(promise.Strategy, Fanout.Log(2)),
            ReplayHint = string.Create(
                CultureInfo.InvariantCulture,
                $"NODEGROUPS_SEED={seed} NODEGROUPS_SEEDS=1 NODEGROUPS_CASE=\"{promise}/{fault}\" with the campaign"),
        });
        _random = _simulation.CreateRandom("contract");
    }

    private IEnumerable<SimulatedNode> Stable => _nodes.Where(n => !_unstable.Contains(n));

    private int RumorCount => Steps * _burst;

    /// <summary>Gets the number of deliveries in a run without faults, including those at the origins.</summary>
    private int Deliveries => RumorCount * NodeCount;

    /// <summary>Runs.</summary>
    /// <returns>What happened.</returns>
    public static ContractResult Run(StrategyPromise promise, ContractFault fault, ulong seed)
    {
        using ContractRun run = new(promise, fault, seed);
        return run.Run();
    }

    public void Dispose() => _simulation.Dispose();

    private ContractResult Run()
    {
        for (int i = 0; i < NodeCount; i++)
        {
            SimulatedNode node = _simulation.AddNode($"n{i}");
            node.All.OnRumor = rumor => NoteDelivery(node, rumor.Id);
            _nodes.Add(node);
        }

        _simulation.RunUntil(SeeEachOther, ViewLimit);
        Begin();
        for (int step = 0; step < Steps; step++)
        {
            Publish(step);
            ContractNetwork.Next(_fault, _simulation.Network, _nodes, step + 1);
            _simulation.Run(_random.NextTimeSpan(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(500)));
        }

        End();
        _simulation.RunUntil(SeeEachOther, ViewLimit);
        _simulation.RunUntil(() => _nodes.All(n => !n.IsRunning || _waiting.GetValueOrDefault(n.Id) == 0), ViewLimit);
        MonotonicTime agreed = _simulation.Now;
        Demand();
        TimeSpan repairTime = _simulation.Now - agreed;
        if (_fault == ContractFault.None)
        {
            DemandBounds();
        }

        return new ContractResult(_simulation.Coverage, _nodes.Sum(n => n.Counters.RumorsRepaired), repairTime)
        {
            Deliveries = Deliveries,
        };
    }

    private void NoteDelivery(SimulatedNode node, RumorId rumor)
    {
        if (!_delivered.TryGetValue(rumor, out HashSet<SimulatedNode>? nodes))
        {
            _delivered.Add(rumor, nodes = []);
        }

        nodes.Add(node);
        _lastAt[rumor] = _simulation.Now;
    }

    private bool SeeEachOther()
    {
        int running = _nodes.Count(static n => n.IsRunning);
        return _nodes.All(n => !n.IsRunning || (n.HasJoined && n.All.View.Members.Count == running));
    }

    private void Begin()
    {
        ContractNetwork.Begin(_fault, _simulation.Network, _nodes);
        if (_fault == ContractFault.Pause)
        {
            _nodes[8..].ForEach(static n => n.Pause());
        }
    }

    private void Publish(int step)
    {
        List<SimulatedNode> able =
            [.. _nodes.Where(static n => n is { IsRunning: true, IsPaused: false, HasJoined: true })];
        SimulatedNode origin = able[_random.NextInt32(able.Count)];
        int largest = Math.Min(_settings.PayloadBytesLimit, LargePayloadBytes);
        bool dies = _fault == ContractFault.CrashOfOrigin && step % 3 == 0 && _unstable.Count < 4;
        bool isOwed = !dies && !_unstable.Contains(origin);
        List<RumorId> burst = [];
        _waiting[origin.Id] = _waiting.GetValueOrDefault(origin.Id) + _burst;
        for (int i = 0; i < _burst; i++)
        {
            byte[] payload = new byte[_fault == ContractFault.LargestPayload && i == 0 ? largest : 100];
            Array.Fill(payload, (byte)i);
            origin.All.Gossip("contract", payload, id =>
            {
                _waiting[origin.Id]--;
                burst.Add(id);
                _published.Add((id, isOwed));
            });
        }

        if (dies)
        {
            _unstable.Add(origin);
            _simulation.Run(_random.NextTimeSpan(TimeSpan.Zero, TimeSpan.FromMilliseconds(2)));
            origin.Crash();
            _orphans.AddRange(burst.Select(id => (id, _simulation.Now)));
        }

        if (step + 1 == Steps / 2 && _fault is ContractFault.CrashOfAThird or ContractFault.Restart)
        {
            Strike();
        }
    }

    /// <summary>In the middle of the publications, the last third of the nodes dies; some are born again.</summary>
    private void Strike()
    {
        // What they published before may die with them.
        HashSet<NodeId> struck = [.. _nodes[8..].Select(static n => n.Id)];
        for (int i = 0; i < _published.Count; i++)
        {
            _published[i] = (_published[i].Id, _published[i].IsOwed && !struck.Contains(_published[i].Id.Origin));
        }

        foreach (SimulatedNode node in _nodes[8..])
        {
            _unstable.Add(node);
            if (_fault == ContractFault.Restart)
            {
                node.Restart();
                _newcomers.Add((node, _simulation.Now));
            }
            else
            {
                node.Crash();
            }
        }
    }

    private void End()
    {
        if (_fault == ContractFault.LongPartition)
        {
            _simulation.RunUntil(() => _nodes.All(static n => n.All.View.Members.Count == 6), ViewLimit);
        }

        if (_fault == ContractFault.Pause)
        {
            _simulation.Run(TimeSpan.FromSeconds(2));
            _nodes.ForEach(static n => n.Resume());
        }

        ContractNetwork.End(_simulation.Network, _nodes);
    }

    private void Demand()
    {
        TimeSpan limit = (2 * _settings.IdleRepairInterval) + TimeSpan.FromSeconds(2);
        _simulation.RunUntil(() => _published.All(r => !r.IsOwed || HaveIt(r.Id)), limit);
        foreach ((SimulatedNode node, MonotonicTime at) in _newcomers)
        {
            _simulation.RunUntil(
                () => _published.All(r => !r.IsOwed || node.All.Received.Any(x => x.Id == r.Id && x.At >= at)), limit);
        }

        foreach ((RumorId id, MonotonicTime at) in _orphans)
        {
            _simulation.RunUntil(() => HaveIt(id) || NobodyHasIt(id), limit);
            Require(!_lastAt.TryGetValue(id, out MonotonicTime last) || last - at <= limit, $"{id} {last - at} late");
        }

        // All or nothing among those that stay, for what nobody is owed.
        _simulation.RunUntil(
            () => _published.All(r => HaveIt(r.Id) || NobodyHasIt(r.Id)), limit);
    }

    private bool HaveIt(RumorId id) =>
        _delivered.TryGetValue(id, out HashSet<SimulatedNode>? nodes) && Stable.All(nodes.Contains);

    private bool NobodyHasIt(RumorId id) =>
        !_delivered.TryGetValue(id, out HashSet<SimulatedNode>? nodes) || !Stable.Any(nodes.Contains);

    private void DemandBounds()
    {
        long payloads = _nodes.Sum(static n => n.Counters.PayloadsSent);
        Require(payloads <= RumorCount * _promise.MostPayloads(NodeCount), $"{payloads} payloads");
        long repaired = _nodes.Sum(static n => n.Counters.RumorsRepaired);

        // The promise was measured with single rumors. Plumtree has been seen to need twice as much for bursts.
        double mostRepaired = _promise.MostRepaired * (_burst > 1 ? 3 : 1);
        Require(repaired <= Deliveries * mostRepaired, $"{repaired} repaired");
        _simulation.Run(TimeSpan.FromSeconds(15));
        long Sent() => _nodes.Sum(static n => n.Counters.PayloadsSent + n.Counters.GossipControlsSent);
        long before = Sent();
        _simulation.Run(_settings.IdleRepairInterval * 2);
        Require(Sent() - before <= 3 * NodeCount, $"{Sent() - before} messages in two idle intervals");
    }

    private static void Require(bool holds, string what)
    {
        if (!holds)
        {
            throw new InvalidOperationException($"Not within the strategy's bounds: {what}");
        }
    }
}
