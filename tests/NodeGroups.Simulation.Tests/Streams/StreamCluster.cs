using NodeGroups.Simulation;

namespace SimulationTests.Streams;

/// <summary>Nodes that know each other, and streams among them.</summary>
internal sealed class StreamCluster : IDisposable
{
    public StreamCluster(int count, SimulationOptions? options = null, ulong seed = 1)
    {
        Simulation = new Simulation(seed, options);
        Nodes = [.. Simulation.AddJoinedNodes(Enumerable.Range(0, count).Select(static i => $"n{i}"))];
        Run(5);
    }

    public Simulation Simulation { get; }

    public SimulatedNode[] Nodes { get; }

    public void Run(double seconds) => Simulation.Run(TimeSpan.FromSeconds(seconds));

    /// <summary>Cuts every link between a node and the others.</summary>
    public void CutOff(SimulatedNode node) => Simulation.Network.Partition([node], Simulation.Nodes);

    /// <summary>Starts to offer messages at a rate for some seconds.</summary>
    public StreamPublisher Publish(SimulatedNode origin, int perSecond, double seconds, int bytes = 64) =>
        new(Simulation, origin, perSecond, TimeSpan.FromSeconds(seconds), new byte[bytes]);

    /// <summary>Returns the numbers of an origin's messages in the order in which a node got them.</summary>
    public static ulong[] NumbersAt(SimulatedNode receiver, SimulatedNode origin) =>
        [.. receiver.All.Received.Where(r => r.Id.Origin == origin.Id).Select(static r => r.Id.Sequence)];

    public void Dispose() => Simulation.Dispose();
}
