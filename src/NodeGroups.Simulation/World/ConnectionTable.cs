using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// Tracks the open connections of one simulated process. The first frame that arrives opens a connection, and idle
/// connections close by the rules of the TCP transport.
/// </summary>
internal sealed class ConnectionTable(SimulatedProcess owner)
{
    /// <summary>The default of the transport's <c>IdleTimeout</c>.</summary>
    private static readonly TimeSpan s_idleTimeout = TimeSpan.FromMinutes(5);

    private readonly Dictionary<SimulatedProcess, Connection> _open = [];
    private MonotonicTime _nextIdleCheck;

    public int Count => _open.Count;

    /// <summary>Gets the other ends, in the order of their nodes.</summary>
    public SimulatedProcess[] Peers => [.. _open.Keys.OrderBy(static peer => peer.Node.Index)];

    public bool IsOpenTo(SimulatedProcess other) => _open.ContainsKey(other);

    /// <summary>Records that a frame of this process has arrived at another.</summary>
    /// <returns>Whether the frame is the first that this process has sent on the connection.</returns>
    public bool Use(SimulatedProcess other, MonotonicTime now)
    {
        if (!_open.TryGetValue(other, out Connection? connection))
        {
            _open[other] = other.Connections._open[owner] = connection = new Connection();
        }

        connection.LastUse = now;
        return connection.Senders.Add(owner);
    }

    public void Close(SimulatedProcess other)
    {
        _open.Remove(other);
        other.Connections._open.Remove(owner);
    }

    /// <summary>Returns the other ends of the connections that this process closes now.</summary>
    public SimulatedProcess[] FindUnused(MonotonicTime now)
    {
        if (Count <= SpareConnections.Kept && now < _nextIdleCheck)
        {
            return [];
        }

        _nextIdleCheck = now + (s_idleTimeout / 10);
        (SimulatedProcess Peer, TimeSpan Idle)[] open = [.. Peers.Select(peer => (peer, now - _open[peer].LastUse))];
        IEnumerable<SimulatedProcess> idle =
            open.Where(static one => one.Idle > s_idleTimeout).Select(static one => one.Peer);
        return [.. idle.Union(SpareConnections.Choose(open))];
    }

    private sealed class Connection
    {
        public MonotonicTime LastUse { get; set; }

        public HashSet<SimulatedProcess> Senders { get; } = new(2);
    }
}
