using System.Collections.Concurrent;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Tracks and runs the open connections of a <see cref="TcpTransport"/>. Thread-safe.</summary>
internal sealed class TcpConnections(TcpTransport transport)
{
    /// <summary>The number of connections that one remote node may keep. It needs one, but has two after simultaneous
    /// dials or a lost connection.</summary>
    public const int PerNode = 2;

    private readonly ConcurrentDictionary<TcpConnection, byte> _open = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, int> _counts = [];
    private int _surplus;

    public int Count => _open.Count;

    /// <summary>Gets whether a node has more than <see cref="PerNode"/>.</summary>
    public bool HasSurplus => Volatile.Read(ref _surplus) > 0;

    /// <summary>Gets a snapshot of the open connections. It excludes later connections, which matters because a refused
    /// peer may reconnect at once.</summary>
    public ICollection<TcpConnection> Open => _open.Keys;

    /// <summary>Enumerates the open connections without a snapshot, so later connections may be included.</summary>
    public IEnumerable<TcpConnection> Enumerate()
    {
        foreach ((TcpConnection connection, _) in _open)
        {
            yield return connection;
        }
    }

    /// <summary>Returns the time of the latest read or write on any open connection, in milliseconds of the transport's
    /// clock.</summary>
    public long LatestActivity() =>
        Enumerate().Select(connection => Math.Max(connection.LastActivity, connection.WriteStarted))
            .DefaultIfEmpty().Max();

    /// <summary>Gives a connection to its peer and runs it.</summary>
    /// <returns>The peer, to be flushed when all frames for it are in its queue; null if the transport has
    /// ended.</returns>
    public TcpPeer? Adopt(TcpConnection connection)
    {
        transport.Work.Add();
        TransportLog.Connected(transport.Logger, connection.Remote, connection.Dialled);
        if (transport.Peers.Attach(connection, out NodeId replaced) is not { } peer)
        {
            transport.Work.Remove();
            return null;
        }

        _open.TryAdd(connection, 0);
        Recount(connection.Remote.Id, 1);
        _ = RunAsync(connection, replaced);
        if (transport.Ended.IsCancellationRequested)
        {
            connection.Abort(PeerSignal.Closed);
        }

        return transport.Peers.CloseLate(peer);
    }

    /// <summary>Aborts the connections to a peer that sent an invalid message, and counts them as failures.</summary>
    public void Refuse(Peer peer, TransportFailureReason reason)
    {
        foreach (TcpConnection connection in Open)
        {
            if (connection.Remote == peer && !connection.IsAborted)
            {
                transport.Counters.Failed(reason);
                connection.Abort(PeerSignal.Reset);
            }
        }
    }

    /// <summary>Returns each node's connections beyond <see cref="PerNode"/>. It prefers to keep connections that are
    /// not draining, and then the newest.</summary>
    public IEnumerable<TcpConnection> FindSurplus() => Open
        .Where(connection => !connection.IsAborted)
        .GroupBy(connection => connection.Remote.Id)
        .SelectMany(ofNode => ofNode
            .OrderBy(connection => connection.Draining)
            .ThenByDescending(connection => connection.Opened)
            .Skip(PerNode));

    public void Abort(PeerSignal signal, bool reset)
    {
        foreach (TcpConnection connection in Open)
        {
            connection.Abort(signal, reset);
        }
    }

    private async Task RunAsync(TcpConnection connection, NodeId replaced)
    {
        // The inbox's reader may run inline from here, so leave the caller's stack first.
        await Task.Yield();
        await transport.Loops.ObserveAsync("closing a connection", connection.RunAsync(replaced)).ConfigureAwait(false);
        _open.TryRemove(connection, out _);
        Recount(connection.Remote.Id, -1);
        transport.Work.Remove();
    }

    private void Recount(NodeId id, int change)
    {
        lock (_gate)
        {
            int before = _counts.GetValueOrDefault(id);
            int after = before + change;
            _surplus += Math.Max(0, after - PerNode) - Math.Max(0, before - PerNode);
            _counts[id] = after;
            if (after == 0)
            {
                _counts.Remove(id);
            }
        }
    }
}
