using System.Globalization;
using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace NodeGroups.Trials;

/// <summary>The events and faults of one day of a <see cref="LongRun"/>: the same number each day, at random
/// times.</summary>
/// <remarks>The first half of the nodes neither crashes nor leaves, but is paused and cut off, too.</remarks>
internal sealed class DayOfFaults
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(3);
    private static readonly GroupName Team = new("team");
    private readonly Simulation.Simulation _simulation;
    private readonly SimulatedNode[] _nodes;
    private readonly SimulatedNode[] _changing;
    private readonly DeterministicRandom _random;
    private readonly List<SimulatedNode> _visitors = [];
    private TimeSpan _time;
    private int _sessions;

    public DayOfFaults(Simulation.Simulation simulation, SimulatedNode[] nodes)
    {
        _simulation = simulation;
        _nodes = nodes;
        _changing = nodes[((nodes.Length + 1) / 2)..];
        _random = simulation.CreateRandom("days");
    }

    /// <summary>Returns the time after which the last fault of a day has ended.</summary>
    /// <param name="time">The time within which faults start.</param>
    public static TimeSpan TimeFor(TimeSpan time) => time + Longest + Second;

    /// <summary>Plans a day.</summary>
    /// <param name="time">The time within which events start.</param>
    public void Plan(TimeSpan time)
    {
        _time = time;
        _simulation.Network.Loss = 0.01;
        _simulation.Network.Duplication = 0.01;
        _simulation.Network.Reordering = 0.01;
        Plan(2, RestartOneByOne);
        Plan(8, CrashOne);
        Plan(1, CrashAgainAndAgain);
        Plan(8, CutOff);
        Plan(8, PauseOne);
        Plan(8, VisitByOne);
        Plan(20, PublishMany);
        Plan(40, HoldSession);
        Plan(100, CallOne);
    }

    /// <summary>Ends the remaining faults of a day.</summary>
    public void End()
    {
        _simulation.Network.EndFaults();
        foreach (SimulatedNode node in _nodes)
        {
            node.Resume();
            if (!node.IsRunning)
            {
                node.Restart();
            }
        }

        foreach (SimulatedNode visitor in _visitors.Where(IsWorking))
        {
            visitor.LeaveCluster();
        }

        _visitors.Clear();
    }

    private static bool IsWorking(SimulatedNode node) => node.IsRunning && !node.IsPaused;

    private void Plan(int times, Action action)
    {
        for (int i = 0; i < times; i++)
        {
            _simulation.Schedule(_random.NextTimeSpan(TimeSpan.Zero, _time), action);
        }
    }

    private SimulatedNode Draw(SimulatedNode[] nodes) => nodes[_random.NextInt32(nodes.Length)];

    private void RestartOneByOne()
    {
        TimeSpan interval = Longest / (_changing.Length + 1);
        for (int i = 0; i < _changing.Length; i++)
        {
            SimulatedNode node = _changing[i];
            _simulation.Schedule(interval * i, () => Leave(node));
            _simulation.Schedule(interval * (i + 0.5), node.Restart);
        }
    }

    private void CrashOne()
    {
        SimulatedNode node = Draw(_changing);
        node.Crash();
        _simulation.Schedule(_random.NextTimeSpan(Second, Longest), node.Restart);
    }

    private void CrashAgainAndAgain()
    {
        SimulatedNode node = Draw(_changing);
        for (int i = 0; i < 10; i++)
        {
            _simulation.Schedule(Second * 15 * i, node.Restart);
        }
    }

    private void CutOff()
    {
        _simulation.Network.PartitionAtRandom(_nodes, _random);
        _simulation.Schedule(_random.NextTimeSpan(Second, Longest), _simulation.Network.Heal);
    }

    private void PauseOne()
    {
        SimulatedNode node = Draw(_nodes);
        if (IsWorking(node))
        {
            node.Pause();
            _simulation.Schedule(_random.NextTimeSpan(Second, Longest), node.Resume);
        }
    }

    /// <summary>Adds a temporary node with a new address.</summary>
    private void VisitByOne()
    {
        SimulatedNode visitor = _simulation.AddNode($"visitor-{_simulation.Nodes.Count}");
        _visitors.Add(visitor);
        _simulation.Schedule(_random.NextTimeSpan(Second, Longest), () => Leave(visitor));
    }

    private void PublishMany()
    {
        SimulatedNode node = Draw(_nodes);
        if (!IsWorking(node))
        {
            return;
        }

        node.Join(Team);
        for (int i = 0; i < 50; i++)
        {
            node.All.Gossip("news", new byte[200]);
            node.Group(Team).Gossip("news", new byte[200]);
        }

        node.All.Gossip("file", new byte[200_000]);
    }

    /// <summary>Lets some nodes join a new group for a while.</summary>
    private void HoldSession()
    {
        GroupName session = new(string.Create(CultureInfo.InvariantCulture, $"session-{_sessions++}"));
        for (int i = 0; i < 3; i++)
        {
            SimulatedNode node = Draw(_nodes);
            if (IsWorking(node))
            {
                node.Join(session).Gossip("hello", "all");
                _simulation.Schedule(_random.NextTimeSpan(Second, Longest), () => LeaveGroup(node, session));
            }
        }
    }

    private void CallOne()
    {
        SimulatedNode caller = Draw(_nodes);
        if (IsWorking(caller))
        {
            caller.Call(Draw(_nodes), "echo", new byte[100]);
        }
    }

    private static void Leave(SimulatedNode node)
    {
        if (IsWorking(node))
        {
            node.LeaveCluster();
        }
    }

    private void LeaveGroup(SimulatedNode node, GroupName group)
    {
        if (IsWorking(node))
        {
            node.Leave(group);
        }
        else if (node.IsPaused)
        {
            _simulation.Schedule(Second, () => LeaveGroup(node, group));
        }
    }
}
