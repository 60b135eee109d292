using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace NodeGroups.Campaign;

/// <summary>The life of a large cluster in the protocol's simulator. Each step checks what the manual promises for
/// it, and throws <see cref="InvalidOperationException"/> if that does not hold.</summary>
internal sealed class ScaleScenario : IDisposable
{
    private const int Neighbours = 8;
    private const int KeptConnections = 32;

    private readonly Simulation.Simulation _simulation;
    private readonly ClusterWatch _watch;
    private readonly DeterministicRandom _random;
    private readonly List<(string Name, double Value)> _figures = [];

    /// <summary>The nodes that run and can be reached.</summary>
    private readonly List<SimulatedNode> _nodes = [];

    private ScaleScenario(int seed)
    {
        _simulation = new((ulong)seed, new SimulationOptions
        {
            // The built-in invariants keep a copy of every view; the other campaigns check them.
            CheckInvariants = false,
            ReceivedRumorsLimit = 1,

            // Without runs, publishers have no window, and decide otherwise than real nodes.
            UseRuns = true,
        });
        _watch = new ClusterWatch(_simulation.Coverage);
        _simulation.Invariants.Add(_watch);
        _random = _simulation.CreateRandom("scale");
    }

    private Coverage Counts => _simulation.Coverage;

    /// <returns>What it has measured, in virtual time.</returns>
    public static IReadOnlyList<(string Name, double Value)> Run(int seed, int nodes)
    {
        using ScaleScenario scenario = new(seed);
        scenario.Join("seconds until all know each other", nodes, limit: 20);
        scenario.Rest();
        scenario.SendMessages();
        scenario.Overload();
        scenario.Kill();
        scenario.Join("seconds until all know a fifth more", nodes / 5, limit: 10);
        scenario.CutOneFromItsNeighbours();
        scenario.LoseFrames();
        scenario.CutInHalves();
        scenario.SilenceHalf();
        return scenario._figures;
    }

    public void Dispose() => _simulation.Dispose();

    private static void Require(bool holds, string problem)
    {
        if (!holds)
        {
            throw new InvalidOperationException(problem);
        }
    }

    private void RequireFewConnections(long opened, int limit, string cause) =>
        Require(opened <= limit, $"{cause} have opened {opened} connections, the last by {_watch.Opening?.Message}.");

    private void Join(string figure, int count, double limit)
    {
        for (int i = 0; i < count; i++)
        {
            _nodes.Add(_simulation.AddNode($"n{_simulation.Nodes.Count}"));
            Wait(0.002);
        }

        Until(figure, limit, () => AreWhole(_nodes));
        Wait(60);
    }

    private void Rest()
    {
        const int Seconds = 30;
        _watch.ForgetProbes();
        (long bytes, long opened) = (Counts.BytesSent, Counts.ConnectionsOpened);
        Wait(Seconds);
        double rate = (Counts.BytesSent - bytes) / (double)Seconds / _nodes.Count;
        _figures.Add(("bytes a second of a node at rest", rate));
        _figures.Add(("connections of a node at rest", _nodes.Average(static node => node.Connections)));
        RequireFewConnections(Counts.ConnectionsOpened - opened, limit: 0, "Nodes at rest");
        Require(rate < 100, $"A node at rest sends {rate:0} bytes a second.");
        foreach (SimulatedNode node in _nodes)
        {
            HashSet<NodeId> probed = _watch.ProbedBy(node.Id);
            Require(node.Connections <= KeptConnections, $"{node.Name} has {node.Connections} connections at rest.");
            Require(probed.Count is > 0 and <= Neighbours, $"{node.Name} probes {probed.Count} members.");
            Require(
                probed.All(other => _watch.ProbedBy(other).Contains(node.Id)),
                $"A neighbour of {node.Name} does not probe it.");
        }
    }

    private void SendMessages()
    {
        long opened = Counts.ConnectionsOpened;
        Publish(40, _nodes);
        Publish(10, _nodes, bytes: 4096);
        Wait(30);

        // An origin whose first copies are confirmed late sends a few more, to other members than its neighbours.
        _figures.Add(("connections that 50 messages open", Counts.ConnectionsOpened - opened));
        RequireFewConnections(Counts.ConnectionsOpened - opened, limit: 50, "Small messages");
    }

    /// <summary>Makes all nodes so slow that a few messages delay every answer by seconds.</summary>
    private void Overload()
    {
        long suspicions = Counts.Suspicions;
        _nodes.ForEach(static node => node.TimePerFrame = TimeSpan.FromMilliseconds(15));
        Publish(20, _nodes);
        _nodes.ForEach(static node => node.TimePerFrame = TimeSpan.Zero);
        Wait(60);

        // Every node counts each suspicion.
        double suspected = (Counts.Suspicions - suspicions) / (double)_nodes.Count;
        _figures.Add(("members suspected in an overload", suspected));
        Require(suspected < _nodes.Count / 5, $"An overload has made {suspected:0} members suspect.");
    }

    private void Kill()
    {
        // The seed node stays for the nodes that join later.
        SimulatedNode victim = _nodes[1 + _random.NextInt32(_nodes.Count - 1)];
        _watch.MayLose = (_, member) => member == victim.Id;
        _nodes.Remove(victim);
        victim.Crash();
        Until("seconds until all know of a kill", 1, () => AreWhole(_nodes));
    }

    private void CutOneFromItsNeighbours()
    {
        _watch.ForgetProbes();
        Wait(20);
        SimulatedNode lonely = _nodes[_random.NextInt32(_nodes.Count)];
        SimulatedNode[] neighbours = [.. _nodes.Where(node => _watch.ProbedBy(lonely.Id).Contains(node.Id))];
        _simulation.Network.Partition([lonely], neighbours);
        Wait(30);
        Publish(6, [.. _nodes.Where(node => node != lonely)]);
        _simulation.Network.Heal();
        Wait(30);
    }

    private void LoseFrames()
    {
        _simulation.Network.Loss = 0.2;
        Wait(30);
        _simulation.Network.Loss = 0;
        Wait(30);
    }

    private void CutInHalves()
    {
        (SimulatedNode[] one, SimulatedNode[] other) = Cut();
        Until("seconds until each half has lost the other", 120, () => AreWhole(one) && AreWhole(other));
        Wait(10);
        _simulation.Network.Heal();
        Until("seconds until the halves have healed", 20, () => AreWhole(_nodes));
        Wait(60);
        Require(AreWhole(_nodes), "The healed cluster has lost members again.");
    }

    private void SilenceHalf()
    {
        (SimulatedNode[] running, SimulatedNode[] silent) = Cut();
        Array.ForEach(silent, static node => node.Crash());
        _nodes.RemoveAll(static node => !node.IsRunning);
        Until("seconds until a silent half is removed", 120, () => AreWhole(running));
        Publish(6, _nodes);
    }

    private (SimulatedNode[] One, SimulatedNode[] Other) Cut()
    {
        SimulatedNode[] shuffled = [.. _nodes];
        _random.Shuffle<SimulatedNode>(shuffled);
        (SimulatedNode[] one, SimulatedNode[] other) = (shuffled[..(_nodes.Count / 2)], shuffled[(_nodes.Count / 2)..]);
        HashSet<NodeId> side = [.. one.Select(static node => node.Id)];
        _watch.MayLose = (observer, member) => side.Contains(observer) != side.Contains(member);
        _simulation.Network.Partition(one, other);
        return (one, other);
    }

    /// <summary>Publishes messages from random nodes, and waits until every node has them.</summary>
    private void Publish(int messages, List<SimulatedNode> origins, int bytes = 4)
    {
        string topic = $"at-{_simulation.EventCount}";
        int deliveries = 0;
        _nodes.ForEach(node => node.All.OnRumor = rumor => deliveries += rumor.Topic == topic ? 1 : 0);
        for (int i = 0; i < messages; i++)
        {
            origins[_random.NextInt32(origins.Count)].All.Gossip(topic, new string('x', bytes));
            Wait(0.1);
        }

        Until(null, 60, () => deliveries == messages * _nodes.Count);
    }

    private static bool AreWhole(IReadOnlyCollection<SimulatedNode> nodes) =>
        nodes.All(node => node.All.View.Members.Count == nodes.Count);

    /// <param name="figure">The name of the time that it takes; null for the delivery of messages.</param>
    /// <param name="limit">The most seconds that it may take.</param>
    /// <param name="condition">What to wait for.</param>
    private void Until(string? figure, double limit, Func<bool> condition)
    {
        MonotonicTime start = _simulation.Now;
        while (!condition())
        {
            Require(
                (_simulation.Now - start).TotalSeconds < limit,
                $"It takes more than {limit} {figure ?? "seconds until all nodes have a message"}.");
            Wait(0.01);
        }

        if (figure is not null)
        {
            _figures.Add((figure, (_simulation.Now - start).TotalSeconds));
        }
    }

    private void Wait(double seconds) => _simulation.Run(TimeSpan.FromSeconds(seconds));
}
